package survey

import (
	"cmp"
	"context"
	"path"
	"regexp"
	"slices"
	"strings"

	"migrator/internal/preflight/findings"
	"migrator/internal/remote"
)

// sudoers is the output of sudo -ll. It is needed because sudo -l COMMAND also succeeds for a
// command that requires a password, as long as any other command does not.
type sudoers struct {
	// exempt: Defaults waive the password. mayBeExempt: they do so for some users, groups or commands.
	exempt, mayBeExempt bool
	rules               []sudoRule
}

type sudoRule struct{ users, options, commands []string }

const maxSudoers = 1 << 20

// readSudoers returns no rules if it fails. The pipe keeps sudo from wrapping lines.
func (l looker) readSudoers(ctx context.Context) sudoers {
	res, _ := remote.Pipe(ctx, l.machine, []string{"sh", "-c", "LC_ALL=C sudo -n -ll </dev/null | cat"}, nil, maxSudoers)
	return parseSudoers(res.Output())
}

func parseSudoers(text string) (s sudoers) {
	defaults, entries, _ := strings.Cut(text, " may run the following commands")
	general, scoped, _ := strings.Cut(defaults, "Runas and Command-specific defaults")
	s.exempt = strings.Contains(general, "!authenticate")
	s.mayBeExempt = strings.Contains(scoped, "!authenticate") || strings.Contains(general, "exempt_group")
	for _, entry := range strings.Split(entries, "RunAsUsers: ")[1:] {
		users, rest, _ := strings.Cut(entry, "\n")
		rule := sudoRule{users: strings.Split(strings.TrimSpace(users), ", ")}
		for line := range strings.Lines(rest) {
			if options, ok := strings.CutPrefix(strings.TrimSpace(line), "Options: "); ok {
				rule.options = strings.Split(options, ", ")
			} else if strings.HasPrefix(line, "\t") {
				rule.commands = append(rule.commands, strings.TrimSpace(line))
			}
		}
		s.rules = append(s.rules, rule)
	}
	return s
}

// obstacle says whether a command that sudo allows needs a password. The last matching rule decides.
func (s sudoers) obstacle(user, command string) findings.Obstacle {
	needsPassword := func(r sudoRule) bool {
		return !slices.Contains(r.options, "!authenticate") && (!s.exempt || slices.Contains(r.options, "authenticate"))
	}
	if len(s.rules) > 0 && !slices.ContainsFunc(s.rules, needsPassword) {
		return "ok"
	}
	for _, r := range slices.Backward(s.rules) {
		forUser := slices.Contains(r.users, "ALL") || slices.Contains(r.users, user)
		switch {
		case !forUser || !slices.ContainsFunc(r.commands, func(pattern string) bool { return sudoMatches(pattern, command) }):
		case !needsPassword(r):
			return "ok"
		case s.mayBeExempt:
			return findings.Unverified
		default:
			return findings.Forbidden
		}
	}
	return findings.Unverified
}

// sudoMatches applies a command of sudoers(5). sudo compares files, and /bin is usually /usr/bin.
func sudoMatches(pattern, command string) bool {
	wantProgram, wantArgs, _ := strings.Cut(strings.TrimPrefix(pattern, "/usr"), " ")
	program, args, _ := strings.Cut(strings.TrimPrefix(command, "/usr"), " ")
	sameProgram, _ := path.Match(wantProgram, program)
	// In arguments, a wildcard also matches a slash.
	sameArgs, _ := path.Match(strings.ReplaceAll(wantArgs, "/", "\x00"), strings.ReplaceAll(args, "/", "\x00"))
	switch {
	case pattern == "ALL", wantProgram == path.Dir(program)+"/":
		return true
	case wantArgs == "":
		sameArgs = true
	case wantArgs == `""`:
		sameArgs = args == ""
	case strings.HasPrefix(wantArgs, "^"):
		sameArgs, _ = regexp.MatchString(wantArgs, args)
	}
	return sameProgram && sameArgs
}

var sudoUserOption = regexp.MustCompile(`^(?:-\w \S+ |-\S+ )*?(?:--user=|-u ?)(\S+)`)

// sudoUser returns the user as whom sudo runs a command with these listable arguments.
func sudoUser(arguments []string) string {
	if match := sudoUserOption.FindStringSubmatch(strings.Join(arguments, " ")); match != nil {
		return match[1]
	}
	return "root"
}

var (
	// sudoShortOptions splits a word such as -Hiu into its flags, an option that takes a value, and that value.
	sudoShortOptions = regexp.MustCompile(`(?s)^-([^-ugpCDRTrt]*)([ugpCDRTrt]?)(.*)$`)
	sudoLongOptions  = map[string]string{"--login": "-i", "--shell": "-s", "--set-home": "-H", "--preserve-env": "-E", "--background": "-b", "--user": "-u", "--group": "-g"}
)

// listable removes the options that sudo rejects together with -l. With -i and -s, sudoers must
// allow the shell, which is assumed to be bash.
func listable(arguments []string) (out []string) {
	var shell []string
	for ; len(arguments) > 1 && strings.HasPrefix(arguments[0], "-"); arguments = arguments[1:] {
		parts := sudoShortOptions.FindStringSubmatch(cmp.Or(sudoLongOptions[arguments[0]], arguments[0]))
		flags, option, value := parts[1], parts[2], parts[3]
		if strings.ContainsAny(flags, "is") {
			shell = []string{"bash", "-c"}
		}
		if option != "" && value == "" {
			arguments = arguments[1:]
			out = append(out, "-"+option, arguments[0])
		} else if value != "" {
			out = append(out, "-"+option+value)
		}
	}
	return slices.Concat(out, shell, arguments)
}
