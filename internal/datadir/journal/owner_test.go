package journal

import (
	"os"
	"strings"
	"testing"
)

func TestPermissionRemedy_ChownsOnlyTheCallersDirectory(t *testing.T) {
	dir := t.TempDir()
	for uid, want := range map[int]bool{os.Geteuid(): true, os.Geteuid() + 1: false} {
		if remedy := permissionRemedy(dir, uid); strings.Contains(remedy, "chown") != want {
			t.Errorf("UID %d: %s", uid, remedy)
		}
	}
}
