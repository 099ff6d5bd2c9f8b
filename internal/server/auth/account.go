package auth

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	"migrator/internal/base/childenv"
)

// OperatorGroup is the group whose members may use a service that has no tokens.
const OperatorGroup = "migrator"

// Account is a user of the service's host.
type Account struct {
	Name string // the UID if it has no name
	// Trusted is true for root and the service's own user, who could also edit the journal.
	Trusted bool
	// Member is true if the account belongs to OperatorGroup.
	Member bool
}

// LookupAccount reads the host's databases, so a new member need not log in again. It runs
// getent and id, because a static binary cannot see the accounts of LDAP or SSSD.
func LookupAccount(ctx context.Context, uid int) Account {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	account := Account{Name: strconv.Itoa(uid), Trusted: uid == 0 || uid == os.Geteuid()}
	if name, _, found := strings.Cut(output(ctx, "getent", "passwd", account.Name), ":"); found {
		account.Name = name
	}
	if !account.Trusted {
		group := strings.Split(output(ctx, "getent", "group", OperatorGroup), ":")
		account.Member = len(group) > 2 && slices.Contains(strings.Fields(output(ctx, "id", "-G", "--", account.Name)), group[2])
	}
	return account
}

// output is empty if the command fails, which grants nothing.
func output(ctx context.Context, argv ...string) string {
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	cmd.Env = childenv.Environ()
	out, _ := cmd.Output()
	return string(out)
}

// Actor is the account's name in the journal, as the CLI reports it.
func (a Account) Actor() string {
	host, _ := os.Hostname() // the account is enough
	return strings.TrimSuffix(fmt.Sprintf("%s@%s", a.Name, host), "@")
}
