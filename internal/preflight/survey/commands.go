package survey

import (
	"context"
	"errors"
	"path"
	"slices"
	"strings"

	"migrator/internal/base/shellquote"
	"migrator/internal/config"
	"migrator/internal/preflight/findings"
	"migrator/internal/remote/noderead"
)

// tryPrograms is followed by a line for each command, and runs none of them. Only a
// real sudo is asked what it allows (-l): a script of that name might run it.
const tryPrograms = `try() {
  case $1 in
  */*) if [ ! -e "$1" ]; then echo absent; elif [ -f "$1" ] && [ -x "$1" ]; then echo ok; else echo denied; fi ;;
  *) if command -v "$1" >/dev/null 2>&1; then echo ok; else echo absent; fi ;;
  esac
}
may() {
  case $(sudo -V 2>/dev/null </dev/null) in "Sudo version"*) ;; *) try sudo; return ;; esac
  if said=$(LC_ALL=C sudo -n -l "$@" 2>&1 </dev/null); then echo ok; return; fi
  case $said in
  *"command not found"*) echo absent ;;
  ""|*"password is required"*|*"may not run sudo"*) echo forbidden ;;
  *) echo ok ;;
  esac
}
`

// askSystemd says whether systemd takes a command from who is not root: polkit decides
// it, and where there is none only root may. A rule for single units answers to root alone.
const askSystemd = `rights() {
  if [ "$(id -u)" = 0 ]; then echo ok
  elif ! command -v pkcheck >/dev/null 2>&1; then echo reserved
  elif pkcheck --action-id "$1" --process $$ >/dev/null 2>&1 </dev/null; then echo ok
  else echo doubtful; fi
}
`

// askForNames asks what manages services for one, and start nothing. What cannot be asked
// counts as there: the command itself will tell.
const askForNames = `named_unit() {
  case $(systemctl show -p LoadState -- "$1" 2>/dev/null) in *not-found*) echo nameless ;; *) echo ok ;; esac
}
named_service() {
  if [ -e "/etc/init.d/$1" ]; then echo ok; elif command -v systemctl >/dev/null 2>&1; then named_unit "$1"; else echo nameless; fi
}
named_container() {
  name=$1; shift
  case $("$@" inspect --type container --format ok -- "$name" 2>&1 </dev/null) in *"o such "*) echo nameless ;; *) echo ok ;; esac
}
named_compose() {
  name=$1; shift
  if said=$("$@" --profile "*" config --services 2>/dev/null </dev/null) && ! echo "$said" | grep -qxF -- "$name"; then echo nameless; else echo ok; fi
}
`

// commands looks whether the programs of the node's commands are there and may be run
// by whoever runs them, and whether what they name is there, without changing anything.
func (l looker) commands(ctx context.Context) ([]findings.Unusable, error) {
	var asked []findings.Unusable
	script := tryPrograms + askSystemd + askForNames
	ask := func(call string, argv []string, u findings.Unusable) {
		script += call + " " + shellquote.Strict(argv) + "\n"
		asked = append(asked, u)
	}
	for _, c := range findings.CommandsOf(l.node) {
		if l.node.Access.IsPod() && strings.HasPrefix(c.Argv[0], "node-") {
			continue // migrator performs it itself
		}
		if path.Base(c.Argv[0]) == "sudo" && c.Key != "format" && len(c.Argv) > 1 { // format is not whole yet
			ask("may", c.Argv[1:], findings.Unusable{Key: c.Key, Program: programAfter(c)})
			continue
		}
		ask("try", c.Argv[:1], findings.Unusable{Key: c.Key, Program: c.Argv[0]})
		if action := actions[c.Key]; action != "" && path.Base(c.Argv[0]) == "systemctl" && !slices.Contains(c.Argv, "--user") {
			ask("rights", []string{action}, findings.Unusable{Key: c.Key, Program: c.Argv[0]})
		}
		if program := behind(c.Argv); program != "" {
			ask("try", []string{program}, findings.Unusable{Key: c.Key, Program: program})
		}
	}
	for _, n := range findings.NamesBeside(l.node) {
		ask("named_"+string(n.Kind), append([]string{n.Name}, n.Program...), findings.Unusable{Key: n.Key, Program: inWords[n.Kind] + " " + n.Name})
	}
	text, _, err := l.output(ctx, []string{"sh", "-c", script + "echo end"}, 0)
	if err != nil {
		return nil, err
	}
	lines := strings.Fields(text)
	if len(lines) != len(asked)+1 || lines[len(asked)] != "end" {
		return nil, errors.New("the node's shell did not report its programs")
	}
	for i := range asked {
		asked[i].Why = findings.Obstacle(lines[i])
	}
	if slices.ContainsFunc(asked, func(u findings.Unusable) bool { return u.Key == "running" && unknownWord(u) }) && l.wrapperAnswers(ctx) {
		asked = slices.DeleteFunc(asked, unknownWord)
	}
	return slices.DeleteFunc(asked, func(u findings.Unusable) bool { return u.Why == "ok" }), nil
}

func unknownWord(u findings.Unusable) bool {
	return u.Why == findings.Absent && !strings.ContainsAny(u.Program, "/ ")
}

// wrapperAnswers: if `running` is no program and works all the same, the wrapper has
// words of its own, which no shell behind it knows.
func (l looker) wrapperAnswers(ctx context.Context) bool {
	res, err := l.machine.Run(ctx, l.node.Commands.Running)
	running, known := res.Running()
	return err == nil && known && (running || res.Stderr == "")
}

// actions are polkit's names for what a command has systemd do.
var actions = map[string]string{
	"start": "org.freedesktop.systemd1.manage-units", "stop": "org.freedesktop.systemd1.manage-units", "kill": "org.freedesktop.systemd1.manage-units",
	"enable": "org.freedesktop.systemd1.manage-unit-files", "disable": "org.freedesktop.systemd1.manage-unit-files",
}

var inWords = map[findings.Kind]string{findings.UnitKind: "unit", findings.ServiceKind: "service", findings.ContainerKind: "container", findings.ComposeKind: "compose service"}

// behind is the program that such a one runs, where its whole path is given: a name
// alone may be found in another PATH.
func behind(argv []string) string {
	if !noderead.IsWrapper(argv[0]) {
		return ""
	}
	if at := slices.IndexFunc(argv[1:], path.IsAbs); at >= 0 {
		return argv[at+1]
	}
	return ""
}

// programAfter names what sudo runs, as far as its options let see.
func programAfter(c findings.Command) string {
	at := slices.IndexFunc(c.Argv, func(a string) bool { return config.ManagerKind(a) != "" || path.IsAbs(a) })
	if at < 0 {
		at = max(1, slices.IndexFunc(c.Argv[1:], func(a string) bool { return !strings.HasPrefix(a, "-") })+1)
	}
	return "sudo " + c.Argv[at]
}
