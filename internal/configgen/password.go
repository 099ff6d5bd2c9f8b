package configgen

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/pbkdf2"
	"crypto/sha1" // #nosec G505 -- needed to decrypt passwords that Kafka encrypted
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"errors"
	"hash"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
)

// SameSecret reports whether a secret from ZooKeeper, encrypted with the broker's
// password.encoder.secret, equals the value in the broker's file. It returns false if decryption
// fails.
func SameSecret(doc *Document, key, encrypted string) bool {
	value, present := doc.Value(key)
	value = strings.TrimSpace(value)
	if !present || value == "" || strings.Contains(value, "${") {
		return false
	}
	for _, encoderKey := range []string{"password.encoder.secret", "password.encoder.old.secret"} {
		if secret, _ := doc.Value(encoderKey); strings.TrimSpace(secret) != "" && decryptPassword(encrypted, strings.TrimSpace(secret)) == value {
			return true
		}
	}
	return false
}

// maxIterations limits the cost of key derivation, because the parameters from ZooKeeper are
// untrusted.
const maxIterations = 100_000

// decryptPassword decrypts the name:value,name:value format of Kafka's EncryptingPasswordEncoder.
// It supports only the default cipher, and returns "" on failure.
func decryptPassword(text, secret string) string {
	fields := map[string]string{}
	for item := range strings.SplitSeq(text, ",") {
		name, value, _ := strings.Cut(strings.TrimSpace(item), ":")
		fields[name] = value
	}
	digests := map[string]func() hash.Hash{"PBKDF2WithHmacSHA512": sha512.New, "PBKDF2WithHmacSHA256": sha256.New, "PBKDF2WithHmacSHA1": sha1.New}
	digest, known := digests[fields["keyFactoryAlgorithm"]]
	bits, errBits := strconv.Atoi(fields["keyLength"])
	rounds, errRounds := strconv.Atoi(fields["iterations"])
	length, errLength := strconv.Atoi(fields["passwordLength"])
	salt, errSalt := base64.StdEncoding.DecodeString(fields["salt"])
	iv, errIV := base64.StdEncoding.DecodeString(fields["initializationVector"])
	data, errData := base64.StdEncoding.DecodeString(fields["encryptedPassword"])
	if errors.Join(errBits, errRounds, errLength, errSalt, errIV, errData) != nil {
		return ""
	}
	supported := known && fields["cipherAlgorithm"] == "AES/CBC/PKCS5Padding"
	validKey := rounds >= 1 && rounds <= maxIterations && slices.Contains([]int{128, 192, 256}, bits)
	wholeBlocks := len(iv) == aes.BlockSize && len(data) > 0 && len(data)%aes.BlockSize == 0
	if !supported || !validKey || !wholeBlocks {
		return ""
	}
	key, err := pbkdf2.Key(digest, secret, salt, rounds, bits/8)
	if err != nil {
		return ""
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return ""
	}
	cipher.NewCBCDecrypter(block, iv).CryptBlocks(data, data)
	padding := int(data[len(data)-1])
	if padding < 1 || padding > aes.BlockSize {
		return ""
	}
	password := string(data[:len(data)-padding])
	if len(utf16.Encode([]rune(password))) != length { // Java counts UTF-16 code units
		return ""
	}
	return password
}
