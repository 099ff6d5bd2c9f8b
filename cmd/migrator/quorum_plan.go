package main

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/quorum"
)

// layoutDoc is the output of `quorum plan --json`.
type layoutDoc struct {
	quorum.Analysis
	Basis string `json:"basis"`
}

func newQuorumPlanCommand() *cobra.Command {
	var f quorumFlags
	var layout string
	var voters, sites int
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "plan [NAME]",
		Short: "show which failures a controller layout tolerates, and suggest better layouts",
		Long: `plan evaluates a layout that you specify, or the current voters of a cluster. Voters are
grouped by their racks in migrations.yaml, or by host if they have no rack.`,
		Example: "  migrator quorum plan --layout east=2,west=1\n  migrator quorum plan --voters 5 --sites 3\n  migrator quorum plan payments",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			var doc layoutDoc
			isSet := cmd.Flags().Changed
			byCount := isSet("voters") || isSet("sites")
			byCluster := len(args) > 0 || isSet("config") || isSet("controllers")
			badVoters := voters < 1 || voters > quorum.MaxVoters
			badSites := isSet("sites") && sites < 1
			switch {
			case isSet("layout") && byCount, (isSet("layout") || byCount) && byCluster:
				return usagef("specify only one of --layout, --voters and a cluster")
			case isSet("layout"):
				l, err := quorum.ParseLayout(layout)
				if err != nil {
					return usagef("--layout: %v", err)
				}
				doc = layoutDoc{quorum.Analyze(l), "as typed"}
			case byCount && (badVoters || badSites):
				return usagef("--voters must be from 1 to %d, and --sites at least 1", quorum.MaxVoters)
			case byCount:
				doc = layoutDoc{quorum.Analyze(quorum.Spread(voters, cmp.Or(sites, voters))), "spread evenly"}
			default:
				if doc, err = currentLayout(cmd, &f, args); err != nil {
					return err
				}
			}
			return printResult(cmd.OutOrStdout(), asJSON, doc, doc.text())
		},
	}
	cmd.Flags().StringVar(&layout, "layout", "", "voters by rack or site: east=2,west=2,north=1, or 2-2-1")
	cmd.Flags().IntVar(&voters, "voters", 0, "number of voters")
	cmd.Flags().IntVar(&sites, "sites", 0, "with --voters: number of racks or sites (default: one per voter)")
	f.addNameOrAddressFlags(cmd)
	jsonFlag(cmd, &asJSON)
	return cmd
}

func currentLayout(cmd *cobra.Command, f *quorumFlags, args []string) (layoutDoc, error) {
	t, err := f.target(cmd, args)
	if err != nil {
		return layoutDoc{}, err
	}
	o, err := t.reader.Observe(cmd.Context(), 2*time.Second)
	if err != nil {
		return layoutDoc{}, err
	}
	h := quorum.Judge(o)
	doc := layoutDoc{quorum.Analyze(h.Layout()), "the voters that the leader names"}
	if h.Leader == nil {
		doc.Basis = "the controllers that you name; no leader answers"
	} else if h.Verdict != quorum.Healthy {
		doc.Weak = append(doc.Weak, fmt.Sprintf("now: %s. %s", h.Counts(), h.Headline))
	}
	return doc, nil
}

func (d layoutDoc) text() string {
	var b strings.Builder
	fmt.Fprintf(&b, "Layout %s (%s)\n\n  voters          %d\n  majority        %d\n  may fail        %d, and the quorum stays available\n  may be lost     %d, and no metadata is lost\n",
		d.Layout, d.Basis, d.Voters, d.Majority, d.MayFail, d.MayBurn)
	var losses, advice []string
	for _, outcome := range []quorum.Outcome{quorum.GoesOn, quorum.Lossless, quorum.MayLose} {
		var domains []string
		for _, l := range d.Losses {
			if l.Outcome == outcome {
				domains = append(domains, strings.Join(l.Domains, " + "))
			}
		}
		if len(domains) > 0 {
			losses = append(losses, strings.Join(domains, ", ")+": "+outcome.Words())
		}
	}
	for _, a := range d.Advice {
		advice = append(advice, fmt.Sprintf("%d voters as %s: %s", a.Voters, a.Layout, a.Gains))
	}
	writeList(&b, "If these are permanently lost", losses)
	writeList(&b, "Weaknesses", d.Weak)
	writeList(&b, "Other layouts, smallest first", advice)
	return b.String()
}
