package nodectl

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/remote"
	"migrator/internal/remote/noderead"
)

// Account identifies the user that a node runs as. The IDs are numeric, because a name can refer to
// different users in a container and on its host. The zero value is an unknown user.
type Account struct {
	UID, GID string
	Groups   []string // includes gid
}

// IsRootOrUnknown reports whether the user is root or unknown. Neither case needs a chown.
func (a Account) IsRootOrUnknown() bool { return a.UID == "" || a.UID == "0" }

// ResolveAccount returns the user that must be able to read a node's files. It uses
// migrations.yaml, or else the unit or container named in the start command.
func ResolveAccount(ctx context.Context, n config.Node, node remote.Node) (Account, error) {
	m, ok := n.Manager()
	switch {
	case n.User != "":
		user, group, _ := strings.Cut(n.User, ":")
		return lookupAccount(ctx, n, node, "migrations.yaml", user, group)
	case !ok || slices.Contains(m.Program, "--user"): // systemctl --user runs units as the caller
		return Account{}, nil
	case m.Kind == "docker":
		return containerAccount(ctx, n, node, m)
	default:
		return unitAccount(ctx, n, node, m)
	}
}

func unitAccount(ctx context.Context, n config.Node, node remote.Node, m config.Manager) (Account, error) {
	var unit noderead.UnitProperties
	_, _, err := repeatQuery(ctx, n, func(ctx context.Context) (res remote.Result, err error) {
		unit, err = noderead.ShowUnit(ctx, node, m, []string{"LoadState", "User", "Group", "DynamicUser"}, m.Unit)
		if failed, ok := errors.AsType[*noderead.CommandError](err); ok {
			return failed.Result, nil
		}
		return res, err
	})
	switch {
	case unit.Get("LoadState") != "loaded": // if it is missing or masked, the start command reports that
		return Account{}, err
	case unit.Get("DynamicUser") == "yes":
		return Account{}, fmt.Errorf("%s runs as a transient user (unit %s has DynamicUser=yes), which cannot own files before the unit starts: set User= to an existing user", Label(n), m.Unit)
	case unit.Get("User") == "":
		return Account{UID: "0"}, nil
	}
	return lookupAccount(ctx, n, node, "the unit "+m.Unit, unit.Get("User"), unit.Get("Group"))
}

// lookupAccount resolves user and group names to numeric IDs on the node's host.
func lookupAccount(ctx context.Context, n config.Node, node remote.Node, source, user, group string) (Account, error) {
	var a Account
	for _, q := range []struct {
		flag string
		set  func(string)
	}{
		{"-u", func(s string) { a.UID = s }},
		{"-g", func(s string) { a.GID = s }},
		{"-G", func(s string) { a.Groups = strings.Fields(s) }},
	} {
		text, ok, err := Query(ctx, n, node, []string{"id", q.flag, user})
		switch {
		case err != nil:
			return Account{}, err
		case ok:
			q.set(strings.TrimSpace(text))
		case !isNumeric(user):
			return Account{}, fmt.Errorf("%s runs as user %s according to %s, but that user does not exist on its host: create the user or correct the name", Label(n), user, source)
		}
	}
	if a.UID == "" { // a numeric ID needs no passwd entry
		a.UID, a.GID = user, "0"
	}
	if group == "" || isNumeric(group) {
		return a.withGroup(group), nil
	}
	text, ok, err := Query(ctx, n, node, []string{"getent", "group", group})
	if err != nil {
		return Account{}, err
	}
	f := findPasswdEntry(text, group)
	if !ok || len(f) < 3 {
		return Account{}, fmt.Errorf("%s runs with group %s according to %s, but that group does not exist on its host: create the group or correct the name", Label(n), group, source)
	}
	return a.withGroup(f[2]), nil
}

// withGroup returns the account with gid as its primary group, unless gid is empty.
func (a Account) withGroup(gid string) Account {
	if gid != "" {
		a.GID = gid
	}
	if !slices.Contains(a.Groups, a.GID) {
		a.Groups = append(a.Groups, a.GID)
	}
	return a
}

// containerAccount resolves user and group names inside the container, which may be stopped.
func containerAccount(ctx context.Context, n config.Node, node remote.Node, m config.Manager) (Account, error) {
	text, ok, err := QueryManager(ctx, n, node, m, "inspect", "--type=container", "--format={{.Config.User}}", m.Unit)
	if err != nil || !ok {
		return Account{}, err
	}
	user, group, _ := strings.Cut(strings.TrimSpace(text), ":")
	a := Account{UID: user, GID: group}
	if user == "" || user == "0" || user == "root" {
		return Account{UID: "0"}, nil
	}
	if !isNumeric(user) || group == "" {
		users, _, err := QueryManager(ctx, n, node, m, "cp", m.Unit+":/etc/passwd", "-")
		if err != nil {
			return Account{}, err
		}
		switch f := findPasswdEntry(users, user); {
		case len(f) >= 4:
			a.UID = f[2]
			if group == "" {
				a.GID = f[3]
			}
		case !isNumeric(user):
			return Account{}, fmt.Errorf("%s runs as user %s in the container %s, but that user was not found in the container: set the node's `user:` to the numeric ID in migrations.yaml", Label(n), user, m.Unit)
		case group == "":
			a.GID = "0"
		}
	}
	if !isNumeric(a.GID) {
		groups, _, err := QueryManager(ctx, n, node, m, "cp", m.Unit+":/etc/group", "-")
		f := findPasswdEntry(groups, group)
		if err != nil || len(f) < 3 {
			return Account{}, fmt.Errorf("%s runs with group %s in the container %s, but that group was not found in the container: set the node's `user: \"UID:GID\"` in migrations.yaml", Label(n), group, m.Unit)
		}
		a.GID = f[2]
	}
	return a.withGroup(""), nil
}

// findPasswdEntry finds a name or ID in /etc/passwd or /etc/group. It also accepts a tar stream of
// the file, whose header and trailer are padded with zero bytes.
func findPasswdEntry(text, nameOrID string) []string {
	for _, line := range strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == 0 }) {
		if f := strings.Split(line, ":"); len(f) >= 3 && (f[0] == nameOrID || f[2] == nameOrID) {
			return f
		}
	}
	return nil
}

func isNumeric(s string) bool {
	return s != "" && strings.Trim(s, "0123456789") == ""
}

// QueryManager is Query for a node's service manager.
func QueryManager(ctx context.Context, n config.Node, node remote.Node, m config.Manager, args ...string) (string, bool, error) {
	return repeatQuery(ctx, n, func(ctx context.Context) (remote.Result, error) { return noderead.QueryManager(ctx, node, m, args...) })
}

// Query runs a read-only command and returns its output. ok reports whether it exited with 0.
func Query(ctx context.Context, n config.Node, node remote.Node, argv []string) (text string, ok bool, err error) {
	return repeatQuery(ctx, n, func(ctx context.Context) (remote.Result, error) { return node.Run(ctx, argv) })
}

func repeatQuery(ctx context.Context, n config.Node, query func(context.Context) (remote.Result, error)) (text string, ok bool, err error) {
	err = Persist(ctx, func() error {
		limited, cancel := context.WithTimeout(ctx, QueryLimit)
		defer cancel()
		res, err := query(limited)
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
		return "", false, fmt.Errorf("determine the user of %s: %w", Label(n), err)
	}
	return text, ok, nil
}
