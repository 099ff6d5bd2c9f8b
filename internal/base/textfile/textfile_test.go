package textfile

import (
	"errors"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
)

func encode(t *testing.T, as encoding.Encoding, text string) []byte {
	t.Helper()
	data, err := as.NewEncoder().Bytes([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestDecodeUTF8_FollowsTheByteOrderMark(t *testing.T) {
	const want, windows = "name: Zürich 𝄞\n\nend", "name: Zürich 𝄞\r\n\r\nend"
	for name, c := range map[string]struct {
		data        []byte
		description string
	}{
		"plain":    {[]byte(want), ""},
		"CRLF":     {[]byte(windows), "with Windows line ends"},
		"UTF-8":    {encode(t, unicode.UTF8BOM, windows), "with a byte order mark"},
		"UTF-16LE": {encode(t, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), windows), "as UTF-16 or UTF-32"},
		"UTF-16BE": {encode(t, unicode.UTF16(unicode.BigEndian, unicode.UseBOM), windows), "as UTF-16 or UTF-32"},
	} {
		if got, err := DecodeUTF8(c.data); err != nil || string(got) != want {
			t.Errorf("%s: %q, %v, want %q", name, got, err, want)
		}
		if got := DescribeEncoding(c.data); got != c.description {
			t.Errorf("%s: described as %q, want %q", name, got, c.description)
		}
	}
}

func TestDecodeUTF8_RejectsOtherEncodings(t *testing.T) {
	const text = "user\r\nZürich"
	marked := encode(t, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), text)
	for name, c := range map[string]struct {
		data []byte
		want EncodingError
	}{
		"UTF-16LE without a mark": {encode(t, unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), text), EncodingError{1, 2, hasNUL}},
		"UTF-16BE without a mark": {encode(t, unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM), text), EncodingError{1, 1, hasNUL}},
		"UTF-32LE":                {encode(t, utf32.UTF32(utf32.LittleEndian, utf32.UseBOM), text), EncodingError{1, 1, hasNUL}},
		"UTF-32BE":                {encode(t, utf32.UTF32(utf32.BigEndian, utf32.UseBOM), text), EncodingError{1, 1, hasNUL}},
		"Windows-1252":            {encode(t, charmap.Windows1252, text), EncodingError{2, 2, notUTF8}},
		"Latin-1 after a mark":    {[]byte("\ufeffZ\xfcrich"), EncodingError{1, 2, notUTF8}},
		"truncated UTF-16":        {marked[:len(marked)-1], EncodingError{2, 7, notUTF8}},
		"half a surrogate pair":   {[]byte("\xff\xfea\x00\x34\xd8b\x00"), EncodingError{1, 2, notUTF8}},
	} {
		_, err := DecodeUTF8(c.data)
		if got, ok := errors.AsType[*EncodingError](err); !ok || *got != c.want {
			t.Errorf("%s: %#v, want %#v", name, err, c.want)
		}
	}
}

func TestDecode_KeepsBytesWithoutAMark(t *testing.T) {
	for _, data := range []string{"", "a", "\xff", "\xef\xbb", "a\rb", "# f\xfcr\n"} {
		if got, err := Decode([]byte(data)); err != nil || string(got) != data {
			t.Errorf("%q became %q, %v", data, got, err)
		}
	}
}
