package sshlink

import (
	"bytes"
	"encoding/pem"
	"fmt"
	"strings"

	"golang.org/x/crypto/ssh"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/limit"
	"migrator/internal/base/textfile"
)

// readText reads a text file, such as one in ~/.ssh, and decodes it.
func readText(path string) ([]byte, error) {
	data, err := limit.SSHFile.ReadFile(path)
	if err != nil {
		return nil, err
	}
	if data, err = textfile.Decode(data); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return data, nil
}

// encodingHint returns a hint if a known_hosts file has an encoding that makes ssh misread its
// first line or all lines.
func encodingHint(paths []string) string {
	for _, path := range paths {
		data, err := limit.SSHFile.ReadFile(path)
		if encoding := textfile.DescribeEncoding(data); err == nil && encoding != "" && encoding != "with Windows line ends" {
			return fmt.Sprintf(" (%s was saved %s, which ssh cannot read: save it as plain UTF-8)", path, encoding)
		}
	}
	return ""
}

// noKey returns an error that explains what a file contains instead of a private key, and how to
// get one.
func noKey(path string, data []byte, cause error) error {
	text := string(bytes.TrimSpace(data))
	block, _ := pem.Decode(data)
	_, _, _, _, publicKeyErr := ssh.ParseAuthorizedKey(data)
	reason := ""
	switch {
	case text == "":
		reason = "it is empty"
	case strings.HasPrefix(text, "PuTTY-User-Key-File-"):
		reason = fmt.Sprintf("it is a PuTTY key: export it as an OpenSSH key, in PuTTYgen under Conversions, or with: puttygen %s -O private-openssh -o NEWFILE", path)
	case publicKeyErr == nil, strings.HasPrefix(text, "---- BEGIN SSH2 PUBLIC"), block != nil && strings.HasSuffix(block.Type, "PUBLIC KEY"):
		reason = "it is a public key: specify the private key, which usually has the same name without .pub"
	case block != nil && block.Type == "CERTIFICATE":
		reason = "it is a TLS certificate: specify an SSH private key"
	case block != nil && block.Type == "ENCRYPTED PRIVATE KEY":
		reason = "it is an encrypted PKCS#8 key: convert it to an OpenSSH key with: " + cmdline.New("ssh-keygen -p -f %v", path).String()
	case block == nil && strings.Contains(text, "PRIVATE KEY-----"):
		reason = "it looks like a private key whose lines were joined, indented or truncated: copy the file itself instead of pasting its text"
	default:
		return fmt.Errorf("key %s: the file contains no private key: %w", path, cause)
	}
	return fmt.Errorf("key %s: %s", path, reason)
}
