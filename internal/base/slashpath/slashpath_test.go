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

func TestInnermost_ChoosesTheDeepestMount(t *testing.T) {
	mounts := []string{"/data", "/data/kafka/", "/data/k"}
	for file, want := range map[string]string{"/data": "/data", "/data/kafka/a": "/data/kafka/", "/data/kafka2": "/data", "/etc": ""} {
		if got, ok := Innermost(file, mounts, func(m string) string { return m }); got != want || ok != (want != "") {
			t.Errorf("Innermost(%q) = %q, %t, want %q", file, got, ok, want)
		}
	}
}
