package connect

import (
	"bytes"
	"crypto/cipher"
	"crypto/des"
	"crypto/sha1"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"unicode/utf16"

	"github.com/youmark/pkcs8"
)

const (
	pbes2 = "1.2.840.113549.1.5.13"
	// pbeSHA13DES is what operators use for Kafka, because Java 17 cannot decrypt a PBES2 key for it.
	pbeSHA13DES = "1.2.840.113549.1.12.1.3"
	// maxIterations keeps a corrupt file from using the CPU for minutes.
	maxIterations = 10_000_000
)

var errKeyPassword = errors.New("the password is wrong, or the file is corrupt")

// decryptKey opens an encrypted PKCS #8 key.
func decryptKey(der []byte, password string) (key any, err error) {
	var info struct {
		Algorithm pkix.AlgorithmIdentifier
		Data      []byte
	}
	if _, err := asn1.Unmarshal(der, &info); err != nil {
		return nil, errKeyPassword
	}
	switch algorithm := info.Algorithm.Algorithm.String(); algorithm {
	case pbes2:
		key, err = pkcs8.ParsePKCS8PrivateKey(der, []byte(password))
	case pbeSHA13DES:
		key, err = decrypt3DES(info.Algorithm.Parameters.FullBytes, info.Data, password)
	default:
		return nil, fmt.Errorf("the key's encryption algorithm %s is not supported: convert it with openssl pkcs8 -topk8 -v1 PBE-SHA1-3DES", algorithm)
	}
	if err != nil {
		return nil, errKeyPassword
	}
	return key, nil
}

func decrypt3DES(parameters, data []byte, password string) (any, error) {
	var p struct {
		Salt       []byte
		Iterations int
	}
	if _, err := asn1.Unmarshal(parameters, &p); err != nil || p.Iterations > maxIterations || len(data)%des.BlockSize != 0 {
		return nil, errKeyPassword
	}
	const forKey, forIV = 1, 2
	block, err := des.NewTripleDESCipher(derivePKCS12(forKey, password, p.Salt, p.Iterations)[:3*des.BlockSize])
	if err != nil {
		return nil, err
	}
	plain := make([]byte, len(data))
	cipher.NewCBCDecrypter(block, derivePKCS12(forIV, password, p.Salt, p.Iterations)[:des.BlockSize]).CryptBlocks(plain, data)
	return x509.ParsePKCS8PrivateKey(plain) // it ignores the padding
}

// derivePKCS12 returns 40 bytes of the key derivation in RFC 7292, appendix B.2, which no library exports.
func derivePKCS12(purpose byte, password string, salt []byte, iterations int) (out []byte) {
	const size = sha1.BlockSize
	fill := func(b []byte) []byte { return bytes.Repeat(b, size)[:(len(b)+size-1)/size*size] }
	var encoded []byte
	for _, unit := range utf16.Encode([]rune(password + "\x00")) {
		encoded = binary.BigEndian.AppendUint16(encoded, unit)
	}
	input := slices.Concat(fill(salt), fill(encoded))
	for range 2 {
		sum := sha1.Sum(slices.Concat(fill([]byte{purpose}), input))
		for range iterations - 1 {
			sum = sha1.Sum(sum[:])
		}
		out = append(out, sum[:]...)
		for block := range slices.Chunk(input, size) { // block += sum + 1
			for i, carry := size-1, 1; i >= 0; i-- {
				carry += int(block[i]) + int(sum[i%sha1.Size])
				block[i], carry = byte(carry), carry>>8
			}
		}
	}
	return out
}
