package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"migrator/internal/base/humanize"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/quorum"
	"migrator/internal/quorum/quorumread"
)

// inspectDoc is what `quorum inspect --json` prints.
type inspectDoc struct {
	Newest  string             `json:"newest"` // empty: nobody can say
	Folders []quorum.Inspected `json:"folders"`
	InUse   []string           `json:"in_use"`
}

func newQuorumInspectCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "inspect DIR...",
		Short: "how far metadata logs on disk go, which holds the most, and what the others lack",
		Long: `inspect reads folders of controllers or brokers, or copies of them, and changes
nothing. DIR is metadata.log.dir (else the first of log.dirs), or the
__cluster_metadata-0 in it.

A log ends where Kafka would cut it at its start: before the first damaged batch. The
newest is that with the latest epoch in its last batch, then the highest offset; the
leaderEpoch of quorum-state does not count. It exits 3 where no newest can be named.`,
		Example: "  migrator quorum inspect copies/controller-1 copies/controller-2 copies/broker-7",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			doc, err := inspectFolders(cmd.Context(), args)
			if err != nil {
				return err
			}
			if asJSON {
				err = printJSON(cmd.OutOrStdout(), doc)
			} else {
				err = printText(cmd.OutOrStdout(), doc.text())
			}
			if err == nil && doc.Newest == "" {
				return &answered{code: exitRefused}
			}
			return err
		},
	}
	jsonFlag(cmd, &asJSON)
	return cmd
}

func inspectFolders(ctx context.Context, dirs []string) (doc inspectDoc, err error) {
	var folders []quorum.Folder
	for _, said := range dirs {
		dir, err := pathArgument(said)
		if err != nil {
			return doc, err
		}
		f, inUse, err := quorumread.Local(ctx, dir)
		if err != nil {
			return doc, usagef("%v: name a node's metadata.log.dir (else the first of its log.dirs) that you may read", err)
		}
		if folders = append(folders, f); inUse {
			doc.InUse = append(doc.InUse, dir)
		}
	}
	if doc.Folders, err = quorum.Inspect(folders); err != nil {
		return doc, usagef("%v", err)
	}
	if doc.Folders[0].End > 0 && !slices.ContainsFunc(doc.Folders, func(f quorum.Inspected) bool { return f.Relation == kraftlog.Conflict }) {
		doc.Newest = doc.Folders[0].Dir
	}
	return doc, nil
}

func (d inspectDoc) text() string {
	var b strings.Builder
	fmt.Fprintf(&b, "The newest log: %s\n", cmp.Or(d.Newest, "NOBODY CAN SAY"))
	for i, f := range d.Folders {
		var lines []string
		say := func(when bool, format string, args ...any) {
			if when {
				lines = append(lines, fmt.Sprintf(format, args...))
			}
		}
		say(f.Relation != "", "%s", f.Position)
		if f.Topics != nil {
			lines[0] += fmt.Sprintf("; topics: %d", *f.Topics)
		}
		say(f.Problem != "", "%s", f.Problem)
		say(slices.Contains(d.InUse, f.Dir), "IN USE by a process, so it may still grow")
		say(f.Voters != nil, "dynamic quorum, voters %s", humanize.Numbers(f.Voters))
		say(f.Heard > f.Epoch, "quorum-state has heard of epoch %d, which does not count", f.Heard)
		if f.Cut != nil {
			say(true, "Kafka will cut %s at byte %d, and drop all after it: %s", f.Cut.File, f.Cut.At, f.Cut.Why)
		}
		say(i > 0 && f.Relation == kraftlog.Equal, "the same as the newest")
		say(f.Relation == kraftlog.Behind, "%d records behind", d.Folders[0].End-f.End)
		say(f.Relation == kraftlog.Forked, "FORK at offset %d: the newest log does not have its last %d records", f.Shared, f.End-f.Shared)
		say(f.Relation == kraftlog.Conflict, "FORK within one epoch at offset %d: two leaders wrote these logs, or one is damaged", f.Shared)
		say(f.Relation == kraftlog.Apart, "older than all that the newest log keeps beside its snapshot, so a fork would not show")
		writeList(&b, fmt.Sprintf("%s (node %s)", f.Dir, cmp.Or(f.NodeID, "unknown")), slices.Concat(lines, prefixed("lacks: ", f.Lacks), prefixed("only here: ", f.Only)))
	}
	return b.String()
}

// prefixed is a list for a screen; --json has all of it.
func prefixed(prefix string, entries []string) []string {
	const most = 100
	var out []string
	for _, e := range entries[:min(most, len(entries))] {
		out = append(out, prefix+e)
	}
	if len(entries) > most {
		out = append(out, fmt.Sprintf("%sand %d more, which --json lists", prefix, len(entries)-most))
	}
	return out
}
