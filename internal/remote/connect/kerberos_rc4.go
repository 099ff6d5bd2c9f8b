package connect

import (
	"bytes"
	"crypto/hmac"
	"crypto/rand"
	"crypto/rc4"
	"errors"
	"slices"

	"github.com/jcmturner/gokrb5/v8/crypto/rfc4757"
)

// rc4Session completes a GSSAPI exchange with an RC4 session key. The library has only
// the wrap tokens for AES, and RC4 uses those of RFC 4757, section 7.3.
type rc4Session struct{ key []byte }

var (
	kerberosOID = []byte{0x06, 0x09, 0x2a, 0x86, 0x48, 0x86, 0xf7, 0x12, 0x01, 0x02, 0x02}
	// rc4WrapHeader marks a wrap token that is signed with HMAC-MD5 and not encrypted.
	rc4WrapHeader = []byte{0x02, 0x01, 0x11, 0x00, 0xff, 0xff, 0xff, 0xff}
)

// rc4Field is the size of a token's sequence number, checksum and confounder.
const rc4Field = 8

// Challenge verifies the server's offer of security layers, and selects none, as Kafka's clients do.
func (s rc4Session) Challenge(token []byte) (done bool, response []byte, err error) {
	_, body, _ := bytes.Cut(token, slices.Concat(kerberosOID, rc4WrapHeader))
	if len(body) <= 3*rc4Field {
		return false, nil, errors.New("the server's GSSAPI token is not an RC4 wrap token: enable AES for the server's principal")
	}
	sum, err := s.checksum(body[2*rc4Field:])
	if err != nil || !hmac.Equal(sum, body[rc4Field:2*rc4Field]) {
		return false, nil, errors.Join(errors.New("the server's GSSAPI token has a wrong checksum: check the server's keytab"), err)
	}
	const noSecurityLayer, padding = 1, 1
	response, err = s.wrap([]byte{noSecurityLayer, 0, 0, 0, padding})
	return true, response, err
}

// wrap takes a padded message that is short enough for a one-byte length.
func (s rc4Session) wrap(message []byte) ([]byte, error) {
	signed := append(make([]byte, rc4Field), message...)
	_, _ = rand.Read(signed[:rc4Field]) // never fails
	sum, err := s.checksum(signed)
	if err != nil {
		return nil, err
	}
	stream, err := rc4.NewCipher(rfc4757.HMAC(rfc4757.HMAC(s.key, make([]byte, 4)), sum))
	if err != nil {
		return nil, err
	}
	sequence := make([]byte, rc4Field) // zero, as in the library's tokens, and the initiator's direction
	stream.XORKeyStream(sequence, sequence)
	body := slices.Concat(kerberosOID, rc4WrapHeader, sequence, sum, signed)
	return append([]byte{0x60, byte(len(body))}, body...), nil
}

func (s rc4Session) checksum(signed []byte) ([]byte, error) {
	const wrapUsage = 13
	sum, err := rfc4757.Checksum(s.key, wrapUsage, slices.Concat(rc4WrapHeader, signed))
	if err != nil {
		return nil, err
	}
	return sum[:rc4Field], nil
}
