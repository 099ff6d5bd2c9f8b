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

// tryUses is run as a node's service user with pairs of use and path. It says a line
// for each: ok, or where the user is stopped; and a last one, which tells its answers
// from what a tool says that changes nobody's user. A file that is not there is
// nobody's fault here, if the user may look.
const tryUses = `while [ $# -gt 1 ]; do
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

// tryAs tries what a service user must be able to do, as that user: rights come from
// groups, lists and mounts, and only trying tells them all.
func (l looker) tryAs(ctx context.Context, user string, uses []findings.Usage) ([]findings.Tried, error) {
	script := []string{"sh", "-c", tryUses, "sh"}
	for _, u := range uses {
		script = append(script, string(u.Use), u.Path)
	}
	me, _, err := l.output(ctx, []string{"id", "-un"}, 0)
	if err != nil {
		return nil, err
	}
	var failed []string
	for _, way := range noderead.SwitchUserCommands(user, strings.TrimSpace(me)) {
		r, err := l.machine.Run(ctx, slices.Concat(way, script))
		var absent *remote.NotStartedError
		if err != nil && !(errors.As(err, &absent) && absent.NoProgram()) {
			return nil, err
		}
		if tried, ok := triedOf(r.Output(), uses); err == nil && ok {
			return tried, nil
		}
		why := "not installed"
		if err == nil && r.Exit != 127 {
			why = fmt.Sprintf("exit %d: %s", r.Exit, strings.TrimSpace(r.Stderr))
		}
		failed = append(failed, slices.Concat(way, script)[0]+" ("+why+")")
	}
	return nil, fmt.Errorf("cannot run commands as %s: %s", user, strings.Join(failed, ", "))
}

// triedOf reads one line for each use, and the last.
func triedOf(text string, uses []findings.Usage) ([]findings.Tried, bool) {
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	if len(lines) != len(uses)+1 || lines[len(uses)] != "end" {
		return nil, false
	}
	var out []findings.Tried
	for i, u := range uses {
		denied, no := strings.CutPrefix(lines[i], "no /")
		switch {
		case no:
			out = append(out, findings.Tried{Usage: u, Denied: sanitize.Line("/" + denied)})
		case lines[i] == "ok":
			out = append(out, findings.Tried{Usage: u})
		default:
			return nil, false
		}
	}
	return out, true
}
