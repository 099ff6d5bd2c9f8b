package configgen

import (
	"strings"
	"testing"
)

// Kafka 3.9.2 encrypted these values with the secret "encoder".
const (
	encryptedDefault = "initializationVector:i4lV1uawDBRN5p5KPrc1hA==,keyLength:128,salt:StUUFnGVM4Y8DhQvPUeLJxwysA5jDmYiwkqs6A47SQw7Y/yWRDx9ryr45PUJXw4PJqMgC1C6tSPsm786YWztHHvjysbgJbFQch5/wiuue4+7hQojojckxm58Y3MhvJgDtpka1jY7uq2r7O0QE77nsPfUYzj6l7fpEd9E3h83LFDtYROZILPsado89RC0Nt0r0RB/qTTrxvi2LPoS3ZeHFjHn54ah5jdUpT53ILi8wkfN0sjaVI/2ENAh3WjQl/W3wwVV25qNWI0cRyHd612bcz2i7JAoIPRXB3FaJNkKerJQvVO6p+2YwkgOKrXAh07NNnK4BnyuflMXtjTQz4090w==,keyFactoryAlgorithm:PBKDF2WithHmacSHA512,cipherAlgorithm:AES/CBC/PKCS5Padding,iterations:4096,passwordLength:15,encryptedPassword:WrWf8PvqLtoqZzl7ecKqvYwzVmI1gEIyqvFu1Ei4dpk="
	encryptedSHA1    = "initializationVector:1osRbQXNDZQIWigoJ+QixQ==,keyLength:256,salt:3Yoj+EqugcD7126hQ0kbKOTzbDkHlPDna6+iEM7r0l5q385w+a+1TIzywxGzmdCoCG59mltCChcHCbv2jHjpOSapbZscvHY8QnGa/thXygDBDv270e90b93VR1Xp+WHczNjsPFtkLUYa+FP/hCvIYMlUrALJ0NLUXeaCkGfo/bfwwXd7GwhyLTwh8WsHs5CE//mp8BKL39Kbw7AOpEL+rEcBJw1uoBNBQslDpu7YGLgXZWfA0RKHqD2IoUpHv5p30FZ1043TZCZPSKgHjcbCTmcwtKVXmwTqBgUI0/sQ1OSLaWMichYmn7rpcnW1agCtiHnd/BPIAK6NYRNo37t3sg==,keyFactoryAlgorithm:PBKDF2WithHmacSHA1,cipherAlgorithm:AES/CBC/PKCS5Padding,iterations:1024,passwordLength:1,encryptedPassword:A+gPUDxaZbaAHFgdkoDTyw=="
)

func TestSameSecret_ComparesEncryptedValueWithFile(t *testing.T) {
	t.Parallel()
	const key, encoder = "listener.name.client.ssl.key.password", "password.encoder.secret=encoder\n"
	for _, c := range []struct {
		name, file, stored string
		same               bool
	}{
		{"default encryption parameters", encoder + key + `=plain "s\u00e9cret";`, encryptedDefault, true},
		{"SHA-1 key derivation", encoder + key + "=x", encryptedSHA1, true},
		{"rotated encoder secret", "password.encoder.secret=new\npassword.encoder.old.secret=encoder\n" + key + "=x", encryptedSHA1, true},
		{"different value", encoder + key + "=y", encryptedSHA1, false},
		{"different encoder secret", "password.encoder.secret=other\n" + key + "=x", encryptedSHA1, false},
		{"no encoder secret", key + "=x", encryptedSHA1, false},
		{"password missing from the file", encoder, encryptedSHA1, false},
		{"from a provider", encoder + key + "=${file:/a:b}", encryptedSHA1, false},
		{"not encrypted", encoder + key + "=x", "x", false},
		{"excessive iteration count", encoder + key + "=x", strings.Replace(encryptedSHA1, "iterations:1024", "iterations:2000000000", 1), false},
		{"truncated ciphertext", encoder + key + "=x", strings.Replace(encryptedSHA1, "A+gPUDxaZbaAHFgdkoDTyw==", "A+gP", 1), false},
		{"negative key length", encoder + key + "=x", strings.Replace(encryptedSHA1, "keyLength:256", "keyLength:-8", 1), false},
	} {
		doc, err := Parse([]byte(c.file))
		if err != nil {
			t.Fatal(err)
		}
		if got := SameSecret(doc, key, c.stored); got != c.same {
			t.Errorf("%s: SameSecret returned %t", c.name, got)
		}
	}
}
