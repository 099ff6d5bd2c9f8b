package lists

import (
	"slices"
	"testing"
)

func TestSplit(t *testing.T) {
	for _, tc := range []struct {
		text, separator string
		want            []string
	}{
		{" , ", ",", nil},
		{" b,,a b ,\tb,", ",", []string{"b", "a b", "b"}},
		{"User:CN=a,O=b; User:c", ";", []string{"User:CN=a,O=b", "User:c"}},
	} {
		if got := Split(tc.text, tc.separator); !slices.Equal(got, tc.want) {
			t.Errorf("Split(%q, %q) = %q, want %q", tc.text, tc.separator, got, tc.want)
		}
	}
}
