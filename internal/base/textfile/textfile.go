// Package textfile decodes a text file that a user saved. Only a byte order mark selects the
// encoding, because a wrong guess would silently change a password or a path.
package textfile

import (
	"bytes"
	"fmt"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

const (
	hasNUL  = "contains a NUL byte, as UTF-16 without a byte order mark, UTF-32 and binary data do: save the text as UTF-8"
	notUTF8 = "contains a character that is damaged, or in an encoding such as Windows-1252 or Latin-1: save the text as UTF-8"
)

// EncodingError locates text in an unsupported encoding. It quotes nothing, because the text may be a secret.
type EncodingError struct {
	Line, Column int
	Problem      string
}

func (e *EncodingError) Error() string { return fmt.Sprintf("line %d %s", e.Line, e.Problem) }

// Decode removes a byte order mark, converts UTF-16 that has one to UTF-8, and converts CRLF to LF.
// Notepad and PowerShell write such files. Other bytes are kept, for formats that do not require
// UTF-8, such as krb5.conf. With an *EncodingError, the other lines of text are still usable.
func Decode(data []byte) (text []byte, err error) {
	text, _, err = transform.Bytes(unicode.BOMOverride(transform.Nop), data)
	if err != nil {
		return nil, err
	}
	text = bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
	return text, reject(text, 0, hasNUL)
}

// DecodeUTF8 is like Decode, and also rejects text that is not valid UTF-8.
func DecodeUTF8(data []byte) ([]byte, error) {
	text, err := Decode(data)
	if err != nil {
		return text, err
	}
	// RuneError matches invalid UTF-8, and the replacement for invalid UTF-16.
	return text, reject(text, utf8.RuneError, notUTF8)
}

func reject(text []byte, r rune, problem string) error {
	at := bytes.IndexRune(text, r)
	if at < 0 {
		return nil
	}
	before := text[:at]
	return &EncodingError{Line: 1 + bytes.Count(before, []byte("\n")), Column: at - bytes.LastIndexByte(before, '\n'), Problem: problem}
}

// IsUTF16 reports whether data starts with a byte order mark of UTF-16.
func IsUTF16(data []byte) bool {
	return bytes.HasPrefix(data, []byte("\xff\xfe")) || bytes.HasPrefix(data, []byte("\xfe\xff"))
}

// DescribeEncoding completes "it was saved ..." for a file that other programs may misread.
// It returns "" for a plain file.
func DescribeEncoding(data []byte) string {
	switch {
	case bytes.Contains(data, []byte{0}):
		return "as UTF-16 or UTF-32"
	case bytes.HasPrefix(data, []byte("\ufeff")):
		return "with a byte order mark"
	case bytes.Contains(data, []byte("\r\n")):
		return "with Windows line ends"
	default:
		return ""
	}
}
