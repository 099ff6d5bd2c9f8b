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
