package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"migrator/internal/base/humanize"
	"migrator/internal/engine/status/waves"
	"migrator/internal/phases/digests"
	"migrator/internal/server/client"
)

type waveApproval struct {
	digest, at      string
	confirm, except []string
}

func newFleetApproveCommand() *cobra.Command {
	var a waveApproval
	cmd := &cobra.Command{
		Use:   "approve (--wave N | --all)",
		Short: "review and approve the plans of a wave together",
		Long: `approve prints the review and prompts for confirmation. In a script it requires the review's
--digest, which covers the digest of every plan; without it, approve exits 4. Clusters that
are paused, blocked or have a problem are left out.

Each cluster applies its own gates, roles and number of approvals. An irreversible plan
requires each cluster's name. approve exits 3 if a cluster rejects the approval, although
the others proceed, and 4 if a plan still needs a second approver.`,
		Example: `  migrator fleet approve --wave 2
  migrator fleet approve --wave 2 --except search --at 2027-01-09T22:00+01:00
  migrator fleet approve --wave 3 --digest 9c1b... --confirm billing,payments`,
	}
	wave, all := waveFlag(cmd), cmd.Flags().Bool("all", false, "the clusters of every wave")
	cmd.Flags().StringVar(&a.digest, "digest", "", "digest of the review that you read")
	cmd.Flags().StringSliceVar(&a.confirm, "confirm", nil, "the name of each cluster with an irreversible plan")
	cmd.Flags().StringSliceVar(&a.except, "except", nil, "clusters to leave out")
	cmd.Flags().StringVar(&a.at, "at", "", "start the plans at this `time`, such as 2027-01-09T22:00+01:00, or within an hour after it")
	return fleetCommand(cmd, func(c *client.Client, asJSON bool) (err error) {
		if *all == (*wave > 0) {
			return usageWithExample(cmd, "specify either --wave or --all")
		}
		if cmd.Flags().Changed("except") && len(a.except) == 0 {
			return usagef("--except is empty, possibly because a shell variable is not set: name the clusters, or omit it")
		}
		var command client.FleetCommand
		if cmd.Flags().Changed("at") {
			if command.At, err = parseStart(a.at); err != nil {
				return err
			}
		}
		review, err := c.Review(cmd.Context(), *wave)
		if err != nil {
			return err
		}
		if command.Plans, err = a.choose(cmd, review, asJSON); err != nil {
			return err
		}
		return sendToFleet(cmd, c, "advance", command, asJSON)
	})
}

// choose returns the plans that the operator has approved, with flags or at the prompt.
func (a waveApproval) choose(cmd *cobra.Command, review waves.Review, asJSON bool) ([]waves.Approval, error) {
	plans, unconfirmed, err := a.selected(review)
	switch {
	case err != nil:
		return nil, err
	case len(plans) == 0:
		return nil, errors.Join(printReview(cmd.OutOrStdout(), review, asJSON), &answered{code: exitRefused, text: "no plan is ready for approval"})
	case a.digest == "":
		return plans, a.prompt(cmd, review, len(plans), unconfirmed, asJSON)
	case !digests.Match(a.digest, review.Digest):
		return nil, &answered{code: exitWaiting, text: "nothing was approved: " + digests.Mismatch(a.digest) + "; review the plans again"}
	case len(unconfirmed) > 0:
		return nil, &answered{code: exitRefused, text: "nothing was approved: add each cluster with an irreversible plan to --confirm or --except: " + strings.Join(unconfirmed, ", ")}
	}
	return plans, nil
}

// selected also returns the clusters whose irreversible plans --confirm does not name.
func (a waveApproval) selected(review waves.Review) (plans []waves.Approval, unconfirmed []string, err error) {
	var known []string
	for _, e := range review.Excluded {
		known = append(known, e.Name)
	}
	for _, g := range review.Groups {
		for _, m := range g.Clusters {
			if known = append(known, m.Name); slices.Contains(a.except, m.Name) {
				continue
			}
			approval := waves.Approval{Name: m.Name, Digest: m.Digest, Basis: m.Basis}
			if g.Irreversible {
				if approval.Confirm = m.Name; !slices.Contains(a.confirm, m.Name) {
					unconfirmed = append(unconfirmed, m.Name)
				}
			}
			plans = append(plans, approval)
		}
	}
	for _, name := range slices.Concat(a.except, a.confirm) {
		if !slices.Contains(known, name) { // a misspelled exception would approve that cluster
			return nil, nil, usagef("nothing was approved: %q is not in this review, which has: %s", name, humanize.List(known, maxListed))
		}
	}
	return plans, unconfirmed, nil
}

func (a waveApproval) prompt(cmd *cobra.Command, review waves.Review, plans int, unconfirmed []string, asJSON bool) error {
	if err := printReview(cmd.OutOrStdout(), review, asJSON); err != nil {
		return err
	}
	if len(a.except) > 0 {
		fmt.Fprintln(cmd.ErrOrStderr(), "left out by --except: "+strings.Join(a.except, ", "))
	}
	if a.at != "" {
		fmt.Fprintln(cmd.ErrOrStderr(), "scheduled for "+a.at+"; a plan that has not started an hour later loses its approval")
	}
	if asJSON || !canPrompt(cmd) {
		return &answered{code: exitWaiting, text: "not started: to approve these plans, repeat this command with --digest " + review.Digest}
	}
	for _, name := range unconfirmed {
		if err := askFor(cmd, name, "The plan for "+name+" cannot be undone. Type the cluster's name: "); err != nil {
			return err
		}
	}
	return askFor(cmd, "yes", "Approve "+humanize.Count(plans, "plan", "plans")+"? Type yes: ")
}
