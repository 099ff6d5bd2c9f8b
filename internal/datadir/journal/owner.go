package journal

import (
	"os"
	"syscall"

	"migrator/internal/base/cmdline"
)

// OwnedBy reports whether a file exists and belongs to a user.
func OwnedBy(path string, uid int) bool {
	info, err := os.Stat(path)
	if err != nil {
		return false
	}
	stat, ok := info.Sys().(*syscall.Stat_t)
	return ok && int(stat.Uid) == uid
}

// permissionRemedy suggests chown only for the caller's own directory. In a mistyped one, such as
// /var/lib, it would take the files of other services.
func permissionRemedy(dir string, uid int) string {
	if !OwnedBy(dir, uid) {
		return "run migrator as the owner of its data directory, or specify another directory"
	}
	return "if root has left files in it, return them with " + cmdline.New("sudo chown -R --from=root --reference=%v -- %v", dir, dir).Code()
}
