// Package textfile normalizes the encoding, byte order mark and line endings of a
// file that a user saved.
package textfile

import (
	"bytes"
	"encoding/binary"
	"unicode/utf16"
)

var (
	markUTF8    = []byte{0xef, 0xbb, 0xbf}
	markLittle  = []byte{0xff, 0xfe}
	markBig     = []byte{0xfe, 0xff}
	windowsEnds = []byte("\r\n")
)

// Normalize is the text in UTF-8, without a byte order mark and with LF at the ends of
// its lines. Notepad and PowerShell's `>` save UTF-16, some editors put a mark in
// front, and Windows ends lines with CR LF.
func Normalize(data []byte) []byte {
	if order := utf16Order(data); order != nil {
		data = decodeUTF16(data, order)
	}
	data = bytes.TrimPrefix(data, markUTF8)
	return bytes.ReplaceAll(data, windowsEnds, []byte("\n"))
}

// utf16Order tells UTF-16 by its mark, or without one by zero bytes: letters of most languages
// have one in each pair, most of them on the same side. It is nil for anything else.
func utf16Order(data []byte) binary.ByteOrder {
	switch {
	case bytes.HasPrefix(data, markLittle):
		return binary.LittleEndian
	case bytes.HasPrefix(data, markBig):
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
	return []byte(string(utf16.Decode(units))) // its mark is now that of UTF-8
}

// DescribeEncoding says how the text was saved where that is not plain, for programs that do not
// read it so: "as UTF-16", "with a byte order mark" or "with Windows line ends".
func DescribeEncoding(data []byte) string {
	switch {
	case utf16Order(data) != nil:
		return "as UTF-16"
	case bytes.HasPrefix(data, markUTF8):
		return "with a byte order mark"
	case bytes.Contains(data, windowsEnds):
		return "with Windows line ends"
	default:
		return ""
	}
}
