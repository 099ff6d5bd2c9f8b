// Package textfile normalizes the encoding, byte order mark and line endings of a
// file that a user saved.
package textfile

import (
	"bytes"
	"encoding/binary"
	"unicode/utf16"
)

var (
	bomUTF8    = []byte{0xef, 0xbb, 0xbf}
	bomUTF16LE = []byte{0xff, 0xfe}
	bomUTF16BE = []byte{0xfe, 0xff}
	crlf       = []byte("\r\n")
)

// Normalize converts data to UTF-8 with LF line endings and no byte order mark. Notepad and
// PowerShell's `>` write UTF-16, some editors add a byte order mark, and Windows uses CRLF.
func Normalize(data []byte) []byte {
	if order := utf16Order(data); order != nil {
		data = decodeUTF16(data, order)
	}
	data = bytes.TrimPrefix(data, bomUTF8)
	return bytes.ReplaceAll(data, crlf, []byte("\n"))
}

// utf16Order returns the byte order of UTF-16 data, or nil for any other encoding. Without a byte
// order mark, it detects UTF-16 by zero bytes: each ASCII character has one, always in the same
// half of its code unit.
func utf16Order(data []byte) binary.ByteOrder {
	switch {
	case bytes.HasPrefix(data, bomUTF16LE):
		return binary.LittleEndian
	case bytes.HasPrefix(data, bomUTF16BE):
		return binary.BigEndian
	case len(data) == 0 || len(data)%2 != 0:
		return nil
	}
	var zeros [2]int
	for i, b := range data {
		if b == 0 {
			zeros[i%2]++
		}
	}
	switch units := len(data) / 2; {
	case zeros[0] == 0 && 2*zeros[1] > units:
		return binary.LittleEndian
	case zeros[1] == 0 && 2*zeros[0] > units:
		return binary.BigEndian
	default:
		return nil
	}
}

func decodeUTF16(data []byte, order binary.ByteOrder) []byte {
	units := make([]uint16, len(data)/2)
	for i := range units {
		units[i] = order.Uint16(data[2*i:])
	}
	return []byte(string(utf16.Decode(units))) // a byte order mark is converted too
}

// DescribeEncoding describes an encoding that other programs may misread: "as UTF-16", "with a byte
// order mark" or "with Windows line ends". It returns "" if none applies.
func DescribeEncoding(data []byte) string {
	switch {
	case utf16Order(data) != nil:
		return "as UTF-16"
	case bytes.HasPrefix(data, bomUTF8):
		return "with a byte order mark"
	case bytes.Contains(data, crlf):
		return "with Windows line ends"
	default:
		return ""
	}
}
