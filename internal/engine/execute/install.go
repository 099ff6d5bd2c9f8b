package execute

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/engine/nodectl"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
)

// install installs a Kafka version and then restores the node's properties file. Packages ship
// their own file, and the file is often under the symlink that is replaced. It is restored after a
// failure too, because the node is then started with whichever version is present.
func (e *Executor) install(ctx context.Context, t Task, n config.Node, node remote.Node) (Result, error) {
	limited, cancel := context.WithTimeout(ctx, e.m.Gates.StepTimeout)
	defer cancel()
	if err := requireStopped(limited, t, n, node); err != nil {
		return Result{}, err
	}
	permissions, err := e.savePermissions(limited, n, node, t.Action)
	if err != nil {
		return Result{}, err
	}
	installErr := runToCompletion(limited, node, n, t.Action)
	verified := false
	if installErr == nil {
		verified, installErr = e.verifyInstall(limited, n, node, t.Action)
	}
	restoreCtx, cancelRestore := context.WithTimeout(ctx, nodectl.UnseenLimit)
	defer cancelRestore()
	replaced, err := e.preserveProperties(restoreCtx, n, node, t.Action, permissions)
	if err == nil && permissions != "" {
		err = removePermissions(restoreCtx, n, node, permissions)
	}
	if replaced || t.Try > 1 { // this try or an earlier one may have left the package's owner
		err = cmp.Or(err, makeReadable(restoreCtx, n, node))
	}
	res := Result{Detail: "Kafka " + t.Action.Version + " is installed"}
	if verified {
		res.Detail += " and verified"
	}
	if replaced {
		res.Detail += "; the installation replaced " + t.Action.Path + ", which was restored"
	}
	return res, errors.Join(installErr, err)
}

// runToCompletion repeats a command after each lost connection, because only its exit code shows
// the outcome.
func runToCompletion(ctx context.Context, node remote.Node, n config.Node, a plan.Action) error {
	for range sleep.Poll(ctx, nodectl.DoubtLimit) {
		if lost, err := nodectl.Send(ctx, nodectl.Persist, node, n, a); !lost || err != nil {
			return err
		}
	}
	return fmt.Errorf("%s %s: %w", a.Kind, nodectl.Label(n), remote.ErrLost)
}

// permissionsFile is empty, and has the owner, mode and ACL of a properties file during an installation.
const permissionsFile = ".migrator-permissions"

// savePermissions prefers a log directory, where no installation touches the file and a later try finds it.
// It keeps the file of an earlier try, which may have left the package's properties file.
func (e *Executor) savePermissions(ctx context.Context, n config.Node, node remote.Node, a plan.Action) (saved string, err error) {
	if a.After == "" {
		return "", nil
	}
	planned, _ := e.blobs.Get(a.After) // preserveProperties reports it if it is needed
	dirs, _ := configgen.LogDirs(planned)
	original, _, _ := nodectl.Query(ctx, n, node, []string{"readlink", "-f", "--", a.Path})
	original = cmp.Or(strings.TrimSpace(original), a.Path)
	dirs = slices.DeleteFunc(dirs, func(dir string) bool { return !path.IsAbs(dir) })
	for _, dir := range slices.Concat(n.LogDirs, dirs, []string{path.Dir(original)}) {
		saved = path.Join(dir, permissionsFile)
		_, err = replaceFile(ctx, node, saved, nil, remote.WriteOptions{Expect: remote.Expect{Absent: true}, Like: original})
		if err == nil {
			return saved, nil
		}
	}
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	return "", fmt.Errorf("save the permissions of %s on %s: %w", a.Path, nodectl.Label(n), err)
}

// removePermissions keeps a later installation from restoring permissions that an operator has changed since.
func removePermissions(ctx context.Context, n config.Node, node remote.Node, saved string) error {
	return nodectl.Persist(ctx, func() error {
		return nodectl.Run(ctx, node, n, "remove a temporary file on", []string{"rm", "-f", "--", saved})
	})
}

// preserveProperties restores the planned properties file with the saved permissions. A new
// controller may have no file yet; in that case, a file created by the installation is moved to a
// backup path.
func (e *Executor) preserveProperties(ctx context.Context, n config.Node, node remote.Node, a plan.Action,
	permissions string) (replaced bool, err error) {
	var current []byte
	err = nodectl.Persist(ctx, func() (err error) { current, err = node.ReadFile(ctx, a.Path); return err })
	expect := remote.Expect{SHA256: remote.Sum(current)}
	if errors.Is(err, fs.ErrNotExist) {
		expect, err = remote.Expect{Absent: true}, nil
	}
	if err != nil || expect.SHA256 == a.After {
		return false, err
	}
	if a.After == "" {
		return false, nodectl.Run(ctx, node, n, "move aside the properties file that the installation created on", []string{"mv", "--", a.Path, remote.BackupPath(a.Path, expect.SHA256)})
	}
	data, err := e.blobs.Get(a.After)
	if err == nil {
		_, err = replaceFile(ctx, node, a.Path, data, remote.WriteOptions{Expect: expect, Like: permissions})
	}
	if err != nil {
		return true, fmt.Errorf("the installation replaced %s on %s, and it cannot be restored: %w", a.Path, nodectl.Label(n), err)
	}
	return true, nil
}

// requirePlannedFile prevents the start of a node whose properties file was lost during an
// installation. With the distribution's default file, it would start as a different broker with
// empty log directories.
func (e *Executor) requirePlannedFile(ctx context.Context, t Task, n config.Node, node remote.Node) error {
	if !t.Restore || t.Step.Installs()[n.ID] == "" {
		return nil
	}
	var current []byte
	err := nodectl.Persist(ctx, func() (err error) { current, err = node.ReadFile(ctx, n.Properties); return err })
	sum := remote.Sum(current)
	if err != nil || !slices.ContainsFunc(t.Step.Actions, func(a plan.Action) bool {
		planned := t.Nodes[n.ID].Replaces(a) == sum || a.After == sum
		return a.Kind == plan.Write && *a.Node == n.ID && planned
	}) {
		return errors.Join(fmt.Errorf("%s was not started, because %s no longer has the planned content", nodectl.Label(n), n.Properties), err)
	}
	if sum == t.Step.Writes(n.ID) && t.migratesWithOldVersion() {
		return fmt.Errorf("%s was not started, because it would enter migration mode without Kafka %s", nodectl.Label(n), t.Step.Installs()[n.ID])
	}
	return nil
}

// migratesWithOldVersion reports whether a start would put a broker into migration mode although
// its installation failed. Kafka migrates the metadata regardless of that broker's version.
func (t Task) migratesWithOldVersion() bool {
	want := t.Step.Installs()[*t.Action.Node]
	return t.Restore && t.Step.Mode == cluster.ZKMigrating && want != "" && t.Software[*t.Action.Node] != want
}

// makeReadable gives the properties file to the node's user, if that user is known and cannot read it.
func makeReadable(ctx context.Context, n config.Node, node remote.Node) error {
	user, err := nodectl.ResolveAccount(ctx, n, node)
	if err != nil || user.IsRootOrUnknown() {
		return nil // the start shows whether the node can read it
	}
	return user.GrantRead(ctx, n, node)
}
