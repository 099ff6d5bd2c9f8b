package limit

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestReadAll_AcceptsExactlyTheLimit(t *testing.T) {
	l := Limit{Max: kib, Of: "a test"}
	if data, err := l.ReadAll(bytes.NewReader(make([]byte, kib))); len(data) != kib || err != nil {
		t.Errorf("%d bytes, %v", len(data), err)
	}
	if data, err := l.ReadAll(bytes.NewReader(make([]byte, kib+1))); data != nil || !errors.Is(err, ExceededError{l}) {
		t.Errorf("%d bytes, %v", len(data), err)
	}
}

func TestReadFile_RejectsAnEndlessFile(t *testing.T) {
	if _, err := Secret.ReadFile("/dev/zero"); fmt.Sprint(err) != "read /dev/zero: exceeds the limit of 64 KiB for a secret" {
		t.Error(err)
	}
}

func TestManual_StatesEveryLimit(t *testing.T) {
	page, err := os.ReadFile("../../../docs/reference/limits.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, l := range all {
		if row := fmt.Sprintf("| %s%s | %s |", strings.ToUpper(l.Of[:1]), l.Of[1:], l); !strings.Contains(string(page), row) {
			t.Errorf("docs/reference/limits.md has no row %s", row)
		}
	}
}
