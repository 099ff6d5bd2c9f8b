package survey

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/preflight/findings"
	"migrator/internal/remote"
	"migrator/internal/remote/noderead"
)

// checkAccessScript runs as a node's service user and takes pairs of access type and path. For each
// pair, it prints "ok" or the path at which access is denied. A final "end" distinguishes its
// output from that of a tool that failed to switch users. A missing file passes if the user can
// traverse its nearest existing parent.
const checkAccessScript = `while [ $# -gt 1 ]; do
  use=$1 p=$2; shift 2
  case $use in
  enter|read) t=-r; [ "$use" = read ] || t=-x
    if [ ! -e "$p" ]; then t=-x; while [ -n "$p" ] && [ ! -e "$p" ]; do p=${p%/*}; done; p=${p:-/}; fi
    [ $t "$p" ] || { echo "no $p"; continue; } ;;
  write) while [ -n "$p" ] && [ ! -e "$p" ]; do p=${p%/*}; done
    p=${p:-/}; [ -w "$p" ] && [ -x "$p" ] || { echo "no $p"; continue; } ;;
  esac
  echo ok
done
echo end`

// tryAs tests file access as the service user. Permissions depend on groups, ACLs and mounts, so
// only a test as that user is reliable.
func (l looker) tryAs(ctx context.Context, user string, uses []findings.Usage) ([]findings.Tried, error) {
	script := []string{"sh", "-c", checkAccessScript, "sh"}
	for _, u := range uses {
		script = append(script, string(u.Use), u.Path)
	}
	currentUser, _, err := l.output(ctx, []string{"id", "-un"}, 0)
	if err != nil {
		return nil, err
	}
	var failed []string
	for _, prefix := range noderead.SwitchUserCommands(user, strings.TrimSpace(currentUser)) {
		r, err := l.machine.Run(ctx, slices.Concat(prefix, script))
		var notStarted *remote.NotStartedError
		if err != nil && !(errors.As(err, &notStarted) && notStarted.NoProgram()) {
			return nil, err
		}
		if tried, ok := parseAccessResults(r.Output(), uses); err == nil && ok {
			return tried, nil
		}
		why := "not installed"
		if err == nil && r.Exit != 127 {
			why = fmt.Sprintf("exit %d: %s", r.Exit, strings.TrimSpace(r.Stderr))
		}
		failed = append(failed, slices.Concat(prefix, script)[0]+" ("+why+")")
	}
	return nil, fmt.Errorf("cannot run commands as %s: %s", user, strings.Join(failed, ", "))
}

// parseAccessResults parses one line for each usage, followed by the end marker.
func parseAccessResults(text string, uses []findings.Usage) ([]findings.Tried, bool) {
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	if len(lines) != len(uses)+1 || lines[len(uses)] != "end" {
		return nil, false
	}
	var out []findings.Tried
	for i, u := range uses {
		denied, isDenied := strings.CutPrefix(lines[i], "no /")
		switch {
		case isDenied:
			out = append(out, findings.Tried{Usage: u, Denied: sanitize.Line("/" + denied)})
		case lines[i] == "ok":
			out = append(out, findings.Tried{Usage: u})
		default:
			return nil, false
		}
	}
	return out, true
}
