package remote

import (
	"io/fs"
	"testing"
	"time"
)

func TestParseStat_ReadsEveryField(t *testing.T) {
	name, got, err := parseStat("81a0 12 2049 18446744073709551615 4294967294 100 1700000000 /a b/c \n")
	want := entry{exists: true, mode: 0o640, size: 12, device: 2049, inode: 1<<64 - 1, uid: 1<<32 - 2, gid: 100}
	want.mtime = time.Unix(1700000000, 0)
	if err != nil || name != "/a b/c " || got != want {
		t.Errorf("got %q, %+v, %v", name, got, err)
	}
}

func TestParseStat_RejectsOtherOutput(t *testing.T) {
	for _, line := range []string{
		"Welcome to the host that runs your Kafka broker\n",
		"81a0 12 1 2 3 4 5 /truncated",
		"81a0 12 1 2 3 4 5 /terminal\r\n",
		"81a0 12 1 2 3 4 5\n",
		"81a0 -12 1 2 3 4 5 /a\n",
		"81a0 12 1 2 3 4 5x /a\n",
		"81a0 12 1 2 3 4 %Y /a\n",
	} {
		if _, got, err := parseStat(line); err == nil {
			t.Errorf("%q was read as %+v", line, got)
		}
	}
}

func TestFileMode_TellsFilesAndDirectoriesFromOtherTypes(t *testing.T) {
	if file, dir := fileMode(0o100640), fileMode(0o040750); file != 0o640 || dir != fs.ModeDir|0o750 {
		t.Errorf("file %v, directory %v", file, dir)
	}
	for _, raw := range []uint32{0o010644, 0o020644, 0o060644, 0o140644} { // pipe, devices, socket
		if mode := fileMode(raw); mode.IsRegular() || mode.IsDir() {
			t.Errorf("%o was read as %v", raw, mode)
		}
	}
}
