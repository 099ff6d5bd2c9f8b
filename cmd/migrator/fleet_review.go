package main

import (
	"io"
	"strings"

	"github.com/spf13/cobra"

	"migrator/internal/base/humanize"
	"migrator/internal/engine/status/waves"
	"migrator/internal/server/client"
)

func newFleetReviewCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "review [--wave N]", Short: "show the plans that need approval, with identical changes grouped", Example: "  migrator fleet review --wave 2"}
	wave := waveFlag(cmd)
	return fleetCommand(cmd, func(c *client.Client, asJSON bool) error {
		review, err := c.Review(cmd.Context(), *wave)
		if err != nil {
			return err
		}
		return printReview(cmd.OutOrStdout(), review, asJSON)
	})
}

func printReview(w io.Writer, review waves.Review, asJSON bool) error {
	if asJSON {
		return printJSON(w, review)
	}
	out := newScreen(w)
	var outliers []string
	for _, g := range review.Groups {
		printGroup(out, g)
		for _, m := range g.Clusters {
			if g.Outlier {
				outliers = append(outliers, m.Name)
			}
		}
	}
	for _, e := range review.Excluded {
		out.printf("not included: %s: %s\n", e.Name, e.Why)
	}
	if len(outliers) > 0 { // again, because the end stays on a terminal
		out.styled(notice, "outliers: %s\n", humanize.List(outliers, maxListed))
	}
	if out.printf("plans: %d\n", len(review.Members())); review.Digest != "" {
		out.printf("digest: %s\n", review.Digest)
	}
	return out.flush()
}

func printGroup(out *screen, g waves.Group) {
	list := func(as style, label string, lines []string) {
		for _, line := range lines {
			out.styled(as, "  %s%s\n", label, line)
		}
	}
	out.styled(bold, "Plan %s for %s\n", g.Plan, humanize.Count(len(g.Clusters), "cluster", "clusters"))
	list(notice, "OUTLIER: ", g.Differences)
	list(notice, "warning: ", g.OtherWarnings())
	out.printf("  steps: %s\n", strings.Join(g.Changes.Steps, ", "))
	list(plain, "", g.Changes.Commands)
	for _, file := range g.Changes.Files {
		out.printf("  %s%ss:\n", map[bool]string{true: "outlying "}[file.Outlier], file.Role)
		list(plain, "  ", file.Lines)
	}
	for _, m := range g.Clusters {
		out.printf("  %s: %s %s\n", m.Name, m.Summary, m.Start())
		list(notice, "  warning: ", m.Warnings)
		list(plain, "  ", m.Values)
	}
	out.printf("\n")
}
