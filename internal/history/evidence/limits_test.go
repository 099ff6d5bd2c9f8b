package evidence

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestRead_RejectsAHugeFile(t *testing.T) {
	for _, name := range []string{sumsFile, packFile} {
		dir, files := t.TempDir(), []File{{packFile, []byte("{}")}}
		if err := errors.Join(Write(dir, append(files, File{sumsFile, sums(files)})), os.Truncate(filepath.Join(dir, name), 4<<30)); err != nil {
			t.Fatal(err)
		}
		if _, err := Read(dir); !strings.Contains(fmt.Sprint(err), name+": exceeds the limit of 256 MiB") {
			t.Error(err)
		}
	}
}
