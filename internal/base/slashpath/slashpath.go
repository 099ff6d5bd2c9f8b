// Package slashpath compares paths on nodes, which use slashes on every operating system.
package slashpath

import (
	"path"
	"strings"
)

// Within reports whether file is dir or is below it. It does not resolve symlinks.
func Within(file, dir string) bool {
	file, dir = path.Clean(file), path.Clean(dir)
	return file == dir || strings.HasPrefix(file, strings.TrimSuffix(dir, "/")+"/")
}

// Innermost returns the mount with the longest mount point that contains file.
func Innermost[M any](file string, mounts []M, mountPoint func(M) string) (found M, ok bool) {
	longest := 0
	for _, m := range mounts {
		if dir := path.Clean(mountPoint(m)); Within(file, dir) && len(dir) > longest {
			found, longest = m, len(dir)
		}
	}
	return found, longest > 0
}
