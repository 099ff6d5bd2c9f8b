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
	"migrator/internal/quorum/metadir"
)

// inspectDoc is the output of `quorum inspect --json`.
type inspectDoc struct {
	Newest  string             `json:"newest"` // empty if it cannot be determined
	Folders []quorum.Inspected `json:"folders"`
	InUse   []string           `json:"in_use"`
}

func newQuorumInspectCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "inspect DIR...",
		Short: "compare metadata logs on disk, and show which is the newest",
		Long: `inspect reads the metadata directories of controllers or brokers, or copies of them, and
shows what each log lacks compared with the newest. It changes nothing. DIR is
metadata.log.dir (by default the first of log.dirs), or the __cluster_metadata-0
directory in it.

A log ends where Kafka would truncate it at startup: before the first damaged batch. The
newest log has the highest epoch in its last batch, then the highest offset. The
leaderEpoch in quorum-state is ignored. inspect exits 3 if the newest log cannot be
determined.`,
		Example: "  migrator quorum inspect copies/controller-1 copies/controller-2 copies/broker-7",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			reading := startActivityAfter(cmd.ErrOrStderr(), "Reading the metadata logs", quietFor)
			doc, err := inspectDirs(cmd.Context(), args)
			if reading.stop(); err != nil {
				return err
			}
			err = printResult(cmd.OutOrStdout(), asJSON, doc, doc.text())
			if err == nil && doc.Newest == "" {
				return &answered{code: exitRefused}
			}
			return err
		},
	}
	jsonFlag(cmd, &asJSON)
	return cmd
}

func inspectDirs(ctx context.Context, dirs []string) (doc inspectDoc, err error) {
	var logDirs []quorum.Folder
	for _, arg := range dirs {
		dir, err := pathArgument(arg)
		if err != nil {
			return doc, err
		}
		f, inUse, err := metadir.Local(ctx, dir)
		if err != nil {
			return doc, usagef("%v: specify a readable metadata.log.dir (by default the first of the node's log.dirs)", err)
		}
		if logDirs = append(logDirs, f); inUse {
			doc.InUse = append(doc.InUse, dir)
		}
	}
	if doc.Folders, err = quorum.Inspect(logDirs); err != nil {
		return doc, usagef("%v", err)
	}
	if doc.Folders[0].End > 0 && !slices.ContainsFunc(doc.Folders, func(f quorum.Inspected) bool { return f.Relation == kraftlog.Conflict }) {
		doc.Newest = doc.Folders[0].Dir
	}
	return doc, nil
}

func (d inspectDoc) text() string {
	var b strings.Builder
	fmt.Fprintf(&b, "The newest log: %s\n", cmp.Or(d.Newest, "CANNOT BE DETERMINED"))
	for i, f := range d.Folders {
		var lines []string
		addIf := func(when bool, format string, args ...any) {
			if when {
				lines = append(lines, fmt.Sprintf(format, args...))
			}
		}
		addIf(f.Relation != "", "%s", f.Position)
		if f.Topics != nil {
			lines[0] += fmt.Sprintf("; topics: %d", *f.Topics)
		}
		addIf(f.Problem != "", "%s", f.Problem)
		addIf(slices.Contains(d.InUse, f.Dir), "IN USE by a process, so it may still grow")
		addIf(f.Voters != nil, "dynamic quorum, voters %s", humanize.Numbers(f.Voters))
		addIf(f.Heard > f.Epoch, "quorum-state has epoch %d, which is ignored", f.Heard)
		if f.Cut != nil {
			addIf(true, "Kafka will truncate %s at byte %d, and drop everything after it: %s", f.Cut.File, f.Cut.At, f.Cut.Why)
		}
		addIf(i > 0 && f.Relation == kraftlog.Equal, "identical to the newest log")
		addIf(f.Relation == kraftlog.Behind, "%d metadata records behind", d.Folders[0].End-f.End)
		addIf(f.Relation == kraftlog.Forked, "FORK at offset %d: the newest log does not have its last %d metadata records", f.Shared, f.End-f.Shared)
		addIf(f.Relation == kraftlog.Conflict, "FORK within one epoch at offset %d: two leaders wrote these logs, or one is corrupt", f.Shared)
		addIf(f.Relation == kraftlog.Apart, "it ends before the first segment of the newest log, so a fork cannot be detected")
		writeList(&b, fmt.Sprintf("%s (node %s)", f.Dir, cmp.Or(f.NodeID, "unknown")), slices.Concat(lines, prefixEntries("lacks: ", f.Lacks), prefixEntries("only here: ", f.Only)))
	}
	return b.String()
}

// prefixEntries prefixes each entry and truncates the list for display. --json prints all entries.
func prefixEntries(prefix string, entries []string) []string {
	const maxEntries = 100
	var out []string
	for _, e := range entries[:min(maxEntries, len(entries))] {
		out = append(out, prefix+e)
	}
	if len(entries) > maxEntries {
		out = append(out, fmt.Sprintf("%sand %d more (--json lists all)", prefix, len(entries)-maxEntries))
	}
	return out
}
