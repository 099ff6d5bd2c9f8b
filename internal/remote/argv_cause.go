package remote

import (
	"context"
	"fmt"
	"io/fs"
	"path"
	"strconv"
	"strings"
	"syscall"

	"migrator/internal/base/sanitize"
)

// whyUnwritten finds the cause of a write that failed at a path in a way that
// holds in every language; the complaint itself stands beside it. Need is how
// many bytes should have gone there.
func (a argvFiles) whyUnwritten(ctx context.Context, at string, need int, complaint error) error {
	dir := path.Dir(at)
	folder, err := lookAt(ctx, a, dir)
	switch {
	case err != nil:
		return fmt.Errorf("%w: %w", complaint, err)
	case !folder.exists:
		return fmt.Errorf("directory %s: %w", dir, fs.ErrNotExist)
	case !folder.mode.IsDir():
		return fmt.Errorf("%s: %w", dir, syscall.ENOTDIR)
	case a.readOnly(ctx, dir):
		return fmt.Errorf("%w: %w", syscall.EROFS, complaint)
	case a.full(ctx, dir, need):
		return fmt.Errorf("%w: %w", syscall.ENOSPC, complaint)
	case !a.may(ctx, "-w", dir):
		return fmt.Errorf("%w: %w", fs.ErrPermission, complaint)
	}
	return complaint
}

// readOnly reads the options of the mount that holds the folder.
func (a argvFiles) readOnly(ctx context.Context, dir string) bool {
	r, err := a.run(ctx, nil, MaxTail, "cat", mountTable)
	_, readOnly := mountOf(r.stdout, dir)
	return err == nil && readOnly
}

// spaces are how the kernel writes them in /proc/mounts.
var spaces = strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)

// full says that fewer bytes are free than were to be written. Some file
// systems need a block more for the name.
func (a argvFiles) full(ctx context.Context, dir string, need int) bool {
	r, err := a.run(ctx, nil, MaxOutput, "df", "-P", "-k", dir)
	if err != nil || r.exit != 0 {
		return false
	}
	fields := strings.Fields(string(r.stdout))
	for i := len(fields) - 1; i > 0; i-- {
		if strings.HasSuffix(fields[i], "%") {
			free, err := strconv.ParseInt(fields[i-1], 10, 64)
			return err == nil && free*1024 < int64(need)+readBlock
		}
	}
	return false
}

// may asks for a permission of whoever runs the commands. Where it cannot be
// asked the complaint has to do: no is an answer only if the same question about
// the root is answered with yes.
func (a argvFiles) may(ctx context.Context, what, at string) bool {
	r, err := a.run(ctx, nil, maxPath, "test", what, at)
	if err != nil || r.exit != 1 {
		return true
	}
	r, err = a.run(ctx, nil, maxPath, "test", "-d", "/")
	return err != nil || r.exit != 0
}

// failure is a command that did not do what it should.
func failure(name string, r execResult) error {
	text := plain(r.stderr)
	if r.exit == Killed {
		return fmt.Errorf("%s was killed because its container exited: %w", name, ErrLost)
	}
	if text == "" {
		return fmt.Errorf("%s exited with code %d and no output", name, r.exit)
	}
	return fmt.Errorf("%s exited with code %d: %s", name, r.exit, text)
}

// plain makes a complaint fit for a message: its last lines, as one.
func plain(text string) string {
	text = strings.TrimSpace(text)
	if missing := len(text) - sanitize.MaxLineBytes; missing > 0 {
		return "... " + sanitize.Line(strings.ToValidUTF8(text[missing:], ""))
	}
	return sanitize.Line(text)
}
