package orchestrate_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/simcluster"
)

func TestLeftovers_AreListedWhileTheClusterHasThem(t *testing.T) {
	withScramDeletion(t, isOffered("finalize"), 0, func(h *fixture) {
		lists := func(text string) bool {
			time.Sleep(time.Minute) // virtual: several polls
			return slices.ContainsFunc(h.m.Status().Reminders(), func(r string) bool { return strings.Contains(r, text) })
		}
		if lists("migrator-guard-") || lists(configgen.SuspendedRebalancing) {
			h.t.Errorf("changes that are still needed are listed: %q", h.m.Status().Reminders())
		}
		h.reach(func(s status.Status) bool { return s.RunStatus == status.Finished })
		if !lists("migrator-guard-") || lists(configgen.SuspendedRebalancing) {
			h.t.Errorf("after finalize: %q, want only the guard users", h.m.Status().Reminders())
		}
		h.c.DeleteScramGuards()
		h.c.EditLine(h.cfg.Inventory().Controllers[0].ID, configgen.SuspendedRebalancing) // as a manual finalization leaves it
		if lists("migrator-guard-") || !lists(configgen.SuspendedRebalancing) {
			h.t.Errorf("got %q, want only the suspended rebalancing", h.m.Status().Reminders())
		}
	})
}

func TestLeftovers_OfAManualFinalizationAreRemovedByFinalize(t *testing.T) {
	t.Parallel()
	for name, at := range map[string]func(status.Status) bool{"after the soak": isOffered("finalize"), "during the soak": soaks} {
		t.Run(name, func(t *testing.T) {
			checkpointAt(t, "dual-write").forkUnaudited(t, func(f *fixture) {
				f.reach(at)
				for _, n := range f.cfg.Inventory().Controllers {
					f.c.FinalizeByHand(n.ID)
				}
				ok, s := f.attend(10*time.Minute, func(s status.Status) bool { return isOffered("finalize")(s) && *s.Phase == cluster.Finalize }, f.acceptOrRetry)
				f.require("the cleanup is offered", ok, s)
				reminders := strings.Join(s.Reminders(), " ")
				if !strings.Contains(reminders, configgen.SuspendedRebalancing) || !strings.Contains(reminders, "canary topic") {
					f.t.Errorf("the leftovers are not listed: %q", s.Reminders())
				}
				f.reach(hasRunStatus(status.Finished))
				time.Sleep(time.Minute)
				if file := f.c.FileOf(3001); len(f.m.Status().Reminders()) > 0 || bytes.Contains(file, []byte("999999999")) {
					f.t.Errorf("after the plan: %q\n%s", f.m.Status().Reminders(), file)
				}
			})
		})
	}
}

// acceptOrRetry follows the status if it offers one of these commands.
func (f *fixture) acceptOrRetry(s status.Status) deed {
	for _, act := range s.Commands() {
		command, offered := map[string]orchestrate.Command{
			"migrator node accept " + s.Name: {Verb: orchestrate.Node, Kind: "accept"},
			"migrator retry " + s.Name:       {Verb: orchestrate.Retry},
		}[act.CLI]
		if offered {
			return func(ctx context.Context) error {
				err := f.m.Do(ctx, command)
				if shown, refused := errors.AsType[*orchestrate.Refusal](err); refused && shown.Plan != nil {
					command.Digest = shown.Plan.Digest
					err = f.m.Do(ctx, command)
				}
				time.Sleep(retryDelay) // virtual
				return err
			}
		}
	}
	return nil
}

func TestLeftovers_ARevertDeletesTheGuards(t *testing.T) {
	withScramDeletion(t, isOffered("hybrid"), 0, func(h *fixture) {
		time.Sleep(time.Minute)
		before, _ := h.m.Facts().ZKGuards.Get()
		h.must(turnBack(h.t.Context(), h.m, h.m.Status().Name, cluster.Initial))
		reminders := h.reach(isOffered("initial")).Reminders()
		if after, _ := h.m.Facts().ZKGuards.Get(); len(before) == 0 || len(after) > 0 || len(reminders) != 1 || !strings.Contains(reminders[0], "--delete --topic "+h.cfg.Canary.Topic) {
			h.t.Errorf("guards %v before and %v after the revert; reminders %q", before, after, reminders)
		}
	})
}

func TestLeftovers_ALineThatWasDeletedWithoutARestartIsStillInEffect(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "finalize").forkUnaudited(t, func(f *fixture) {
		for _, n := range f.cfg.Inventory().Controllers {
			f.c.FinalizeByHand(n.ID)
			f.must(f.c.PutFile(n.ID, regexp.MustCompile(`(?m)^(#|zookeeper\.|leader\.imbalance).*\n`).ReplaceAll(f.c.FileOf(n.ID), nil)))
		}
		ok, s := f.attend(10*time.Minute, func(s status.Status) bool { return isOffered("finalize")(s) && *s.Phase == cluster.Finalize }, f.acceptOrRetry)
		if f.require("the cleanup is offered", ok, s); !strings.Contains(strings.Join(s.Reminders(), " "), configgen.SuspendedRebalancing) {
			f.t.Errorf("reminders: %q", s.Reminders())
		}
		f.reach(hasRunStatus(status.Finished))
		if effective, _ := f.c.Settings(3001); len(effective) == 0 || strings.Contains(fmt.Sprint(effective), "999999999") {
			f.t.Errorf("controller 3001 runs with %v", effective)
		}
	})
}

func TestLeftovers_WithoutTheCanaryDrillsCreateItsTopicAndFinalizeDeletesIt(t *testing.T) {
	t.Parallel()
	simulate(t, simcluster.Options{Seed: 1, Soak: 10 * time.Second, DrillPhases: []cluster.Phase{cluster.Load, cluster.DualWrite}}, func(f *fixture) {
		exists := func() bool { return strings.Contains(fmt.Sprint(f.c.Topics()), f.cfg.Canary.Topic) }
		if f.reachUnblocked(isOffered("finalize")); !exists() {
			f.t.Error("the drills have passed without their topic")
		}
		if f.reachUnblocked(hasRunStatus(status.Finished)); exists() {
			f.t.Error("the topic remains")
		}
	}, withConfig(func(m *config.Migration) { m.Canary.Off = true }))
}
