package connect

import (
	"bytes"
	"crypto/cipher"
	"crypto/des"
	"crypto/md5"
	"crypto/rc4"
	"crypto/sha1"
	"crypto/subtle"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf16"

	"github.com/youmark/pkcs8"
)

var errKeyPassword = errors.New("the password is wrong, or the file is corrupt")

// encryptedKey is a PKCS #8 EncryptedPrivateKeyInfo with everything that its decryption needs.
type encryptedKey struct {
	der, data, salt []byte
	iterations      int
	password        string
	certificate     []byte
}

// keySchemes are those that Java 17 decrypts, and PBES2, by object identifier.
var keySchemes = map[string]func(encryptedKey) (any, error){
	"1.2.840.113549.1.5.3":    encryptedKey.decryptMD5DES,
	"1.2.840.113549.1.5.13":   encryptedKey.decryptPBES2,
	"1.2.840.113549.1.12.1.1": func(k encryptedKey) (any, error) { return k.decryptRC4(128) },
	"1.2.840.113549.1.12.1.2": func(k encryptedKey) (any, error) { return k.decryptRC4(40) },
	"1.2.840.113549.1.12.1.3": encryptedKey.decryptPKCS12, // 3DES
	"1.2.840.113549.1.12.1.5": encryptedKey.decryptPKCS12, // RC2 with 128 bits
	"1.2.840.113549.1.12.1.6": encryptedKey.decryptPKCS12, // RC2 with 40 bits
	"1.3.6.1.4.1.42.2.17.1.1": encryptedKey.decryptJKS,
	"1.3.6.1.4.1.42.2.19.1":   encryptedKey.decryptJCEKS,
}

// decryptKey opens the encrypted PKCS #8 key of a certificate.
func decryptKey(der, certificate []byte, password string) (any, error) {
	var info struct {
		Algorithm pkix.AlgorithmIdentifier
		Data      []byte
	}
	var p struct {
		Salt       []byte
		Iterations int
	}
	if !unmarshals(der, &info) {
		return nil, errors.New("the encrypted key is truncated or corrupt: export it again")
	}
	if err := checkIterations(der); err != nil {
		return nil, err
	}
	unmarshals(info.Algorithm.Parameters.FullBytes, &p) // PBES2 and JKS have other parameters
	decrypt, ok := keySchemes[info.Algorithm.Algorithm.String()]
	if !ok {
		return nil, fmt.Errorf("the key's encryption algorithm %s is not supported: convert it with openssl pkcs8 -topk8 -v1 PBE-SHA1-3DES", info.Algorithm.Algorithm)
	}
	key, err := decrypt(encryptedKey{der, info.Data, p.Salt, p.Iterations, password, certificate})
	switch {
	case err != nil && strings.Contains(err.Error(), "unknown algorithm"): // the library has no error value
		return nil, errors.New("the key's algorithm is not supported: use an RSA, EC or Ed25519 key")
	case err != nil:
		return nil, errKeyPassword
	}
	return key, nil
}

func (k encryptedKey) decryptPBES2() (key any, err error) {
	defer func() {
		if recover() != nil { // the library does not check the sizes of the IV and the data
			err = errKeyPassword
		}
	}()
	return pkcs8.ParsePKCS8PrivateKey(k.der, []byte(k.password))
}

func (k encryptedKey) decryptPKCS12() (any, error) {
	return decryptAsPKCS12(k.der, k.certificate, k.password)
}

func (k encryptedKey) decryptRC4(bits int) (any, error) {
	stream, err := rc4.NewCipher(derivePKCS12(forKey, k.password, k.salt, k.iterations)[:bits/8])
	if err != nil {
		return nil, err
	}
	plain := make([]byte, len(k.data))
	stream.XORKeyStream(plain, k.data)
	return x509.ParsePKCS8PrivateKey(plain)
}

// decryptMD5DES is PBES1 of RFC 8018, the default of OpenSSL 1.0.
func (k encryptedKey) decryptMD5DES() (any, error) {
	sum := md5.Sum(append([]byte(k.password), k.salt...))
	for range k.iterations - 1 {
		sum = md5.Sum(sum[:])
	}
	return k.decryptCBC(des.NewCipher, sum[:])
}

// decryptJCEKS is Java's PBEWithMD5AndTripleDES, which hashes each half of the salt with the password.
func (k encryptedKey) decryptJCEKS() (any, error) {
	first, second := slices.Clone(k.salt[:len(k.salt)/2]), k.salt[len(k.salt)/2:]
	if bytes.Equal(first, second) {
		slices.Reverse(first)
	}
	var derived []byte
	for _, half := range [][]byte{first, second} {
		sum := md5.Sum(slices.Concat(half, []byte(k.password)))
		input := append(make([]byte, md5.Size), k.password...)
		for range k.iterations - 1 {
			copy(input, sum[:])
			sum = md5.Sum(input)
		}
		derived = append(derived, sum[:]...)
	}
	return k.decryptCBC(des.NewTripleDESCipher, derived)
}

// decryptCBC takes a DES or 3DES key that is followed by the IV.
func (k encryptedKey) decryptCBC(newCipher func([]byte) (cipher.Block, error), derived []byte) (any, error) {
	split := len(derived) - des.BlockSize
	block, err := newCipher(derived[:split])
	if err != nil || len(k.data)%des.BlockSize != 0 {
		return nil, errKeyPassword
	}
	plain := make([]byte, len(k.data))
	cipher.NewCBCDecrypter(block, derived[split:]).CryptBlocks(plain, k.data)
	return x509.ParsePKCS8PrivateKey(plain) // it ignores the padding
}

// decryptJKS uses a chain of SHA-1 sums as the key stream. The data is a salt, the key and a checksum.
func (k encryptedKey) decryptJKS() (any, error) {
	if len(k.data) <= 2*sha1.Size {
		return nil, errKeyPassword
	}
	password, end := utf16BE(k.password), len(k.data)-sha1.Size
	sum, plain := [sha1.Size]byte(k.data), slices.Clone(k.data[sha1.Size:end])
	for block := range slices.Chunk(plain, sha1.Size) {
		sum = sha1.Sum(slices.Concat(password, sum[:]))
		subtle.XORBytes(block, block, sum[:])
	}
	if sha1.Sum(slices.Concat(password, plain)) != [sha1.Size]byte(k.data[end:]) {
		return nil, errKeyPassword
	}
	return x509.ParsePKCS8PrivateKey(plain)
}

func utf16BE(text string) (encoded []byte) {
	for _, unit := range utf16.Encode([]rune(text)) {
		encoded = binary.BigEndian.AppendUint16(encoded, unit)
	}
	return encoded
}

// The purposes of derivePKCS12.
const forKey, forMAC = 1, 3

// derivePKCS12 returns the first block of the key derivation in RFC 7292, appendix B.2, which no library exports.
func derivePKCS12(purpose byte, password string, salt []byte, iterations int) []byte {
	const size = sha1.BlockSize
	fill := func(b []byte) []byte { return bytes.Repeat(b, size)[:(len(b)+size-1)/size*size] }
	sum := sha1.Sum(slices.Concat(fill([]byte{purpose}), fill(salt), fill(utf16BE(password+"\x00"))))
	for range iterations - 1 {
		sum = sha1.Sum(sum[:])
	}
	return sum[:]
}
