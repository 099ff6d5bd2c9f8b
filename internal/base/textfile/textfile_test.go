package textfile

import (
	"testing"
	"unicode/utf16"
)

// encodeUTF16 encodes text as Notepad's "Unicode" format and PowerShell's `>` do.
func encodeUTF16(text string, bigEndian bool) []byte {
	var out []byte
	for _, u := range utf16.Encode([]rune(text)) {
		if bigEndian {
			out = append(out, byte(u>>8), byte(u))
		} else {
			out = append(out, byte(u), byte(u>>8))
		}
	}
	return out
}

func TestNormalize_ConvertsEachEncoding(t *testing.T) {
	const want = "name: Zürich 𝄞\n\nend"
	windows := "name: Zürich 𝄞\r\n\r\nend"
	for name, data := range map[string][]byte{
		"as it is":             []byte(want),
		"CRLF line endings":    []byte(windows),
		"BOM":                  []byte("\ufeff" + want),
		"BOM and CRLF":         []byte("\ufeff" + windows),
		"UTF-16LE":             encodeUTF16("\ufeff"+windows, false),
		"UTF-16BE":             encodeUTF16("\ufeff"+windows, true),
		"UTF-16LE without BOM": encodeUTF16(want, false),
		"UTF-16BE without BOM": encodeUTF16(want, true),
	} {
		if got := string(Normalize(data)); got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
		if description := DescribeEncoding(data); (description == "") != (name == "as it is") {
			t.Errorf("%s: unexpected encoding description %q", name, description)
		}
	}
}

func TestNormalize_LeavesOtherDataUnchanged(t *testing.T) {
	for _, data := range []string{"", "a", "\x00", "\x00\x00", "\x05\x00\xff\x01\x80\x07", "a\rb", "\xe4\xf6\xfc", "\xfe\xed\xfe\xed"} {
		if got := string(Normalize([]byte(data))); got != data {
			t.Errorf("%q became %q", data, got)
		}
	}
}
