package execute

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strconv"

	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
)

// install puts a version in place. The node's file may go with the old one: packages
// bring their own, and it often lies behind the link that is replaced. It is put back
// after a failure too, for then the node is started with whatever is there.
func (e *Executor) install(ctx context.Context, t Task) (Result, error) {
	n, node, err := e.node(t)
	if err != nil {
		return Result{}, err
	}
	limited, cancel := context.WithTimeout(ctx, e.m.Gates.StepTimeout)
	defer cancel()
	if err := requireStopped(limited, t, n, node); err != nil {
		return Result{}, err
	}
	was, err := owners(limited, n, node, t.Action.Path)
	if err != nil {
		return Result{}, err
	}
	failed := repeated(limited, node, n, t.Action)
	verified := false
	if failed == nil {
		verified, failed = e.verifyInstall(limited, n, node, t.Action)
	}
	ending, end := context.WithTimeout(ctx, unseenLimit)
	defer end()
	replaced, err := e.keepFile(ending, n, node, t.Action, was)
	res := Result{Detail: "Kafka " + t.Action.Version + " is installed"}
	if verified {
		res.Detail += " and verified"
	}
	if replaced {
		res.Detail += "; the installation replaced " + t.Action.Path + ", which was restored"
	}
	return res, errors.Join(failed, err)
}

// repeated gives a command until its end is seen: nothing else tells what came of it.
func repeated(ctx context.Context, node remote.Node, n config.Node, a plan.Action) error {
	for {
		lost, err := given(ctx, persist, node, n, a)
		if !lost || err != nil {
			return err
		}
		if err := sleep.For(ctx, doubtLimit); err != nil {
			return fmt.Errorf("%s %s: %w", a.Kind, label(n), remote.ErrLost)
		}
	}
}

// keepFile sees to it that the node's file is the action's, with the owner and mode that
// it had. A controller that is being made may have none yet: one that came is moved aside.
func (e *Executor) keepFile(ctx context.Context, n config.Node, node remote.Node, a plan.Action, was []owned) (replaced bool, err error) {
	var now []byte
	err = persist(ctx, func() (err error) { now, err = node.ReadFile(ctx, a.Path); return err })
	expect := remote.Expect{SHA256: remote.Sum(now)}
	if errors.Is(err, fs.ErrNotExist) {
		expect, err = remote.Expect{Absent: true}, nil
	}
	if err != nil || expect.SHA256 == a.After {
		return false, err
	}
	if a.After == "" {
		return false, command(ctx, node, n, "move aside the properties file that the installation created on", []string{"mv", "--", a.Path, remote.BackupPath(a.Path, expect.SHA256)})
	}
	data, err := e.blobs.Get(a.After)
	if err == nil && len(was) > 0 && !expect.Absent { // first: what came with the software is readable for all
		err = chownPath(ctx, n, node, "chmod", strconv.FormatUint(was[0].mode, 8), a.Path)
	}
	if err == nil {
		options := remote.WriteOptions{Expect: expect}
		if len(was) > 0 {
			options.Mode = fs.FileMode(was[0].mode)
		}
		err = persist(ctx, func() error { return node.WriteFile(ctx, a.Path, data, options) })
	}
	if err == nil && len(was) > 0 {
		err = chownPath(ctx, n, node, "chown", was[0].uid+":"+was[0].gid, a.Path)
	}
	if err != nil {
		return true, fmt.Errorf("the installation replaced %s on %s, and it cannot be restored: %w", a.Path, label(n), err)
	}
	return true, nil
}

// requirePlannedFile keeps a node down whose file went with its software: with the one of
// the distribution it would come up as another broker, on empty folders.
func (e *Executor) requirePlannedFile(ctx context.Context, t Task, n config.Node, node remote.Node) error {
	if !t.Restore || t.Step.Installs()[n.ID] == "" {
		return nil
	}
	var now []byte
	err := persist(ctx, func() (err error) { now, err = node.ReadFile(ctx, n.Properties); return err })
	sum := remote.Sum(now)
	if err != nil || !slices.ContainsFunc(t.Step.Actions, func(a plan.Action) bool {
		return a.Kind == plan.Write && *a.Node == n.ID && (a.Before == sum || a.After == sum)
	}) {
		return errors.Join(fmt.Errorf("%s was not started, because %s no longer has the planned content", label(n), n.Properties), err)
	}
	if sum == t.Step.Writes(n.ID) && t.MigratesWithOldVersion() {
		return fmt.Errorf("%s was not started, because it would enter migration mode without Kafka %s", label(n), t.Step.Installs()[n.ID])
	}
	return nil
}

// MigratesWithOldVersion says that a start would put a broker into migration mode although
// its installation failed. Kafka migrates the metadata whatever version that broker runs.
func (t Task) MigratesWithOldVersion() bool {
	want := t.Step.Installs()[*t.Action.Node]
	return t.Restore && t.Step.Mode == cluster.ZKMigrating && want != "" && t.Software[*t.Action.Node] != want
}
