package slashpath

import "testing"

func TestWithin(t *testing.T) {
	for _, tt := range []struct {
		file, dir string
		want      bool
	}{
		{"/data", "/data", true},
		{"/data/", "/data", true},
		{"/data", "/data/", true},
		{"/data/kafka", "/data", true},
		{"/data", "/", true},
		{"/data2", "/data", false},
		{"/data", "/data/kafka", false},
		{"/data/../etc", "/data", false},
		{"/data", "", false},
	} {
		if got := Within(tt.file, tt.dir); got != tt.want {
			t.Errorf("Within(%q, %q) = %v", tt.file, tt.dir, got)
		}
	}
}
