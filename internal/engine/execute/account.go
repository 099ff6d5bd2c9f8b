package execute

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/remote"
)

// account is as whom a node runs, in numbers: a name may be another user in a
// container than on its machine. The zero account is nobody that we know of.
type account struct {
	uid, gid string
	groups   []string // gid among them
}

// free may read and write whatever belongs to others, or is not known: nothing
// is to be given to it.
func (a account) free() bool { return a.uid == "" || a.uid == "0" }

// runsAs asks who will read what is written for a node: migrations.yaml, else the
// unit or the container that its start command names.
func runsAs(ctx context.Context, n config.Node, node remote.Node) (account, error) {
	m, ok := n.Manager()
	switch {
	case n.User != "":
		user, group, _ := strings.Cut(n.User, ":")
		return accountOf(ctx, n, node, "migrations.yaml", user, group)
	case !ok || slices.Contains(m.Program, "--user"): // which runs units as whoever asks it
		return account{}, nil
	case m.Kind == "docker":
		return ofContainer(ctx, n, node, m)
	default:
		return ofUnit(ctx, n, node, m)
	}
}

func ofUnit(ctx context.Context, n config.Node, node remote.Node, m config.Manager) (account, error) {
	text, ok, err := asked(ctx, n, node, m, "show", "-p", "LoadState", "-p", "User", "-p", "Group", "-p", "DynamicUser", m.Unit)
	if err != nil || !ok {
		return account{}, err
	}
	has := map[string]string{}
	for line := range strings.Lines(text) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		has[key] = value
	}
	switch {
	case has["LoadState"] != "loaded": // missing or masked: its start will say so
		return account{}, nil
	case has["DynamicUser"] == "yes":
		return account{}, fmt.Errorf("%s runs as a transient user (unit %s has DynamicUser=yes), which cannot own files before the unit starts: set User= to an existing user, then run `migrator retry`", label(n), m.Unit)
	case has["User"] == "":
		return account{uid: "0"}, nil
	}
	return accountOf(ctx, n, node, "the unit "+m.Unit, has["User"], has["Group"])
}

// accountOf finds the numbers of names on the node's machine.
func accountOf(ctx context.Context, n config.Node, node remote.Node, says, user, group string) (account, error) {
	var a account
	for _, q := range []struct {
		what string
		to   func(string)
	}{
		{"-u", func(s string) { a.uid = s }},
		{"-g", func(s string) { a.gid = s }},
		{"-G", func(s string) { a.groups = strings.Fields(s) }},
	} {
		text, ok, err := answer(ctx, n, node, []string{"id", q.what, user})
		switch {
		case err != nil:
			return account{}, err
		case ok:
			q.to(strings.TrimSpace(text))
		case !number(user):
			return account{}, fmt.Errorf("%s runs as user %s according to %s, but that user does not exist on its host: create the user or correct the name, then run `migrator retry`", label(n), user, says)
		}
	}
	if a.uid == "" { // a number needs no name
		a.uid, a.gid = user, "0"
	}
	if group == "" || number(group) {
		return a.in(group), nil
	}
	text, ok, err := answer(ctx, n, node, []string{"getent", "group", group})
	if err != nil {
		return account{}, err
	}
	f := entry(text, group)
	if !ok || len(f) < 3 {
		return account{}, fmt.Errorf("%s runs with group %s according to %s, but that group does not exist on its host: create the group or correct the name, then run `migrator retry`", label(n), group, says)
	}
	return a.in(f[2]), nil
}

// in is the account with a group of its own choice, if it has one.
func (a account) in(gid string) account {
	if gid != "" {
		a.gid = gid
	}
	if !slices.Contains(a.groups, a.gid) {
		a.groups = append(a.groups, a.gid)
	}
	return a
}

// ofContainer reads the names where they count, inside; the container need not run.
func ofContainer(ctx context.Context, n config.Node, node remote.Node, m config.Manager) (account, error) {
	text, ok, err := asked(ctx, n, node, m, "inspect", "--type=container", "--format={{.Config.User}}", m.Unit)
	if err != nil || !ok {
		return account{}, err
	}
	user, group, _ := strings.Cut(strings.TrimSpace(text), ":")
	a := account{uid: user, gid: group}
	if user == "" || user == "0" || user == "root" {
		return account{uid: "0"}, nil
	}
	if !number(user) || group == "" {
		users, _, err := asked(ctx, n, node, m, "cp", m.Unit+":/etc/passwd", "-")
		if err != nil {
			return account{}, err
		}
		switch f := entry(users, user); {
		case len(f) >= 4:
			a.uid = f[2]
			if group == "" {
				a.gid = f[3]
			}
		case !number(user):
			return account{}, fmt.Errorf("%s runs as user %s in the container %s, but that user was not found in the container: set the node's `user:` to the numeric ID in migrations.yaml, then run `migrator retry`", label(n), user, m.Unit)
		case group == "":
			a.gid = "0"
		}
	}
	if !number(a.gid) {
		groups, _, err := asked(ctx, n, node, m, "cp", m.Unit+":/etc/group", "-")
		f := entry(groups, group)
		if err != nil || len(f) < 3 {
			return account{}, fmt.Errorf("%s runs with group %s in the container %s, but that group was not found in the container: set the node's `user: \"UID:GID\"` in migrations.yaml, then run `migrator retry`", label(n), group, m.Unit)
		}
		a.gid = f[2]
	}
	return a.in(""), nil
}

// entry finds a name or number in a text like /etc/passwd, also in a tar stream
// of that file, whose header and end are zero bytes.
func entry(text, who string) []string {
	for _, line := range strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == 0 }) {
		if f := strings.Split(line, ":"); len(f) >= 3 && (f[0] == who || f[2] == who) {
			return f
		}
	}
	return nil
}

func number(s string) bool {
	return s != "" && strings.Trim(s, "0123456789") == ""
}

// asked puts a question to a node's manager. Where sudo allows only some
// commands, a question may need no sudo at all; ok is false where no way answers.
func asked(ctx context.Context, n config.Node, node remote.Node, m config.Manager, question ...string) (text string, ok bool, err error) {
	text, ok, err = answer(ctx, n, node, m.Command(question...))
	if bare, other := m.Bare(); err == nil && !ok && other {
		return answer(ctx, n, node, bare.Command(question...))
	}
	return text, ok, err
}

// answer is what a command that changes nothing says; ok is false unless it exits 0.
func answer(ctx context.Context, n config.Node, node remote.Node, argv []string) (text string, ok bool, err error) {
	err = persist(ctx, func() error {
		limited, cancel := context.WithTimeout(ctx, lookLimit)
		defer cancel()
		res, err := node.Run(limited, argv)
		if err == nil && res.Exit == remote.Killed {
			err = remote.ErrLost
		}
		text, ok = res.Output(), err == nil && res.Exit == 0
		return err
	})
	if notStarted := new(remote.NotStartedError); err != nil && errors.As(err, &notStarted) && notStarted.NoProgram() {
		return "", false, nil
	}
	if err != nil {
		return "", false, fmt.Errorf("determine the user of %s: %w", label(n), err)
	}
	return text, ok, nil
}
