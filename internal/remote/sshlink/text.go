package sshlink

import (
	"bytes"
	"encoding/pem"
	"fmt"
	"os"
	"strings"

	"golang.org/x/crypto/ssh"

	"migrator/internal/base/textfile"
)

// readText reads what people keep in ~/.ssh, whatever editor saved it.
func readText(path string) ([]byte, error) {
	data, err := os.ReadFile(path)
	return textfile.Normalize(data), err
}

// encodingHint explains known_hosts files that ssh cannot read either: their first line is
// not what it looks like, or none is.
func encodingHint(paths []string) string {
	for _, path := range paths {
		data, err := os.ReadFile(path)
		if odd := textfile.DescribeEncoding(data); err == nil && odd != "" && odd != "with Windows line ends" {
			return fmt.Sprintf(" (%s was saved %s, which ssh cannot read: save it as plain UTF-8)", path, odd)
		}
	}
	return ""
}

// noKey names a file for what it is instead of a private key, and says how to get one.
func noKey(path string, data []byte, cause error) error {
	text := string(bytes.TrimSpace(data))
	block, _ := pem.Decode(data)
	_, _, _, _, public := ssh.ParseAuthorizedKey(data)
	is := ""
	switch {
	case text == "":
		is = "it is empty"
	case strings.HasPrefix(text, "PuTTY-User-Key-File-"):
		is = fmt.Sprintf("it is a PuTTY key: export it as an OpenSSH key, in PuTTYgen under Conversions, or with: puttygen %s -O private-openssh -o NEWFILE", path)
	case public == nil, strings.HasPrefix(text, "---- BEGIN SSH2 PUBLIC"), block != nil && strings.HasSuffix(block.Type, "PUBLIC KEY"):
		is = "it is a public key: specify the private key, which usually has the same name without .pub"
	case block != nil && block.Type == "CERTIFICATE":
		is = "it is a TLS certificate: specify an SSH private key"
	case block != nil && block.Type == "ENCRYPTED PRIVATE KEY":
		is = fmt.Sprintf("it is an encrypted PKCS#8 key: convert it to an OpenSSH key with: ssh-keygen -p -f %s", path)
	case block == nil && strings.Contains(text, "PRIVATE KEY-----"):
		is = "it looks like a private key whose lines were joined, indented or truncated: copy the file itself instead of pasting its text"
	default:
		return fmt.Errorf("key %s: the file contains no private key: %w", path, cause)
	}
	return fmt.Errorf("key %s: %s", path, is)
}
