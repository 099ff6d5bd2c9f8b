package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"migrator/internal/config"
	"migrator/internal/engine/execute"
	"migrator/internal/phases/digests"
	"migrator/internal/remote/connect"
	"migrator/internal/zkread"
	"migrator/internal/zkread/znodebackup"
)

type restoreFlags struct {
	config   string
	identity string
	parts    []string
	digest   string
	asJSON   bool
}

func newRestoreCommand() *cobra.Command {
	var f restoreFlags
	cmd := &cobra.Command{
		Use:   "restore FILE [NAME] [--config F] --select topics,configs,acls",
		Short: "restore topics, configs or ACLs from a backup to ZooKeeper",
		Long: `restore prints which znodes it would create, change and skip, with a digest, and exits 4.
Run it again with that digest to apply the changes. It works only on a cluster in ZooKeeper
mode: it exits 3 if a KRaft controller holds /controller, or if the backup belongs to
another cluster.

  topics   deleted topics, with their IDs and replica assignments but without data
  configs  of topics, brokers, users (SCRAM and quotas), clients and IPs
  acls     literal and prefixed

restore never deletes a znode, and never writes /controller, /brokers/ids, /migration,
/cluster or a partition state. Each write is conditional on the version that was read.
Brokers are notified through Kafka's change notification znodes.`,
		Example: `  migrator backup restore payments.znodes --select configs
  migrator backup restore payments.znodes payments --config migrations.yaml --select configs --digest 9c1b...`,
		Args: cobra.RangeArgs(1, 2),
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx, stop := untilInterrupted(cmd)
			defer stop()
			return restore(ctx, cmd, args, f)
		},
	}
	configFlag(cmd, &f.config)
	identityFlag(cmd, &f.identity)
	jsonFlag(cmd, &f.asJSON)
	cmd.Flags().StringSliceVar(&f.parts, "select", nil, "what to restore: topics, configs, acls")
	cmd.Flags().StringVar(&f.digest, "digest", "", "apply the printed plan with this digest")
	requireFlags(cmd, "select")
	return cmd
}

// restoreDoc is the plan of a restore, and whether it was done.
type restoreDoc struct {
	Name      string                    `json:"name"`
	File      string                    `json:"file"`
	ClusterID string                    `json:"cluster_id"`
	Digest    string                    `json:"digest"`
	Steps     []znodebackup.RestoreStep `json:"steps"`
	Done      bool                      `json:"done"`
}

func restore(ctx context.Context, cmd *cobra.Command, args []string, f restoreFlags) error {
	var parts []znodebackup.Part
	for _, p := range f.parts {
		if !slices.Contains(znodebackup.Parts(), znodebackup.Part(p)) {
			return usagef("--select %q: specify topics, configs or acls", p)
		}
		parts = append(parts, znodebackup.Part(p))
	}
	file, err := firstPath(cmd, args)
	if err != nil {
		return err
	}
	m, err := loadMigration(cmd, f.config, args[1:])
	if err != nil {
		return err
	}
	r, err := connect.Reader(m.ZooKeeper, zkSession)
	if err != nil {
		return err
	}
	defer r.Close()
	doc, epoch, err := planRestore(ctx, r, file, m.Name, parts, f.identity)
	if err != nil {
		return err
	}
	work := slices.ContainsFunc(doc.Steps, func(s znodebackup.RestoreStep) bool { return s.Deed != znodebackup.Leave })
	if work && digests.Match(f.digest, doc.Digest) {
		if err := doRestore(ctx, cmd, m, doc, epoch); err != nil {
			return err
		}
		doc.Done = true
	}
	if err := printResult(cmd.OutOrStdout(), f.asJSON, doc, describeRestore(doc)); err != nil {
		return err
	}
	switch {
	case doc.Done || !work:
		return nil
	case f.digest == "":
		return &answered{exitWaiting, "nothing was changed; to apply the plan, add --digest " + doc.Digest}
	}
	return &answered{exitWaiting, "nothing was changed: " + digests.Mismatch(f.digest) + "; review the plan again, because it depends on ZooKeeper and --select"}
}

// planRestore reads backup and cluster, and refuses what must not be restored.
func planRestore(ctx context.Context, r *zkread.Reader, file, name string, parts []znodebackup.Part, identity string) (restoreDoc, zkread.Epoch, error) {
	var saved []znodebackup.Znode
	summary, err := znodebackup.ReadFile(ctx, file, identity, func(z znodebackup.Znode) error {
		if part, ok := znodebackup.PartOf(z.Path); ok && (slices.Contains(parts, part) || part == znodebackup.Topics) {
			saved = append(saved, z)
		}
		return nil
	})
	if err != nil {
		return restoreDoc{}, zkread.Epoch{}, recipientUsage(fmt.Errorf("%s: %w", file, err))
	}
	epoch, err := mayRestore(ctx, r, summary.ClusterID)
	if err != nil {
		return restoreDoc{}, epoch, err
	}
	paths := make([]string, 0, len(saved))
	for _, z := range saved {
		paths = append(paths, z.Path)
	}
	found, err := r.Znodes(ctx, paths)
	if err != nil {
		return restoreDoc{}, epoch, err
	}
	now := make(map[string]znodebackup.Seen, len(found))
	for path, z := range found {
		now[path] = znodebackup.Seen{Data: z.Data, Version: z.Version}
	}
	pending, err := r.PendingDeletions(ctx)
	if err != nil {
		return restoreDoc{}, epoch, err
	}
	doc := restoreDoc{Name: name, File: file, ClusterID: summary.ClusterID, Steps: znodebackup.PlanRestore(saved, now, pending, parts)}
	doc.Digest, err = znodebackup.Digest(doc.ClusterID, summary.SHA256, doc.Steps)
	return doc, epoch, err
}

// mayRestore refuses another cluster, and one that KRaft rules or has ruled:
// there the metadata log is the truth, and writes it over ZooKeeper.
func mayRestore(ctx context.Context, r *zkread.Reader, of string) (zkread.Epoch, error) {
	id, err := r.ClusterID(ctx)
	if err != nil {
		return zkread.Epoch{}, err
	}
	if id != of {
		return zkread.Epoch{}, &answered{exitRefused, fmt.Sprintf("refused: the backup belongs to cluster %s, but this cluster is %s", of, id)}
	}
	controller, err := r.Controller(ctx)
	if err != nil {
		return zkread.Epoch{}, err
	}
	migration, err := r.Migration(ctx)
	switch {
	case err != nil:
		return zkread.Epoch{}, err
	case controller.HeldByKRaft():
		return zkread.Epoch{}, &answered{exitRefused, fmt.Sprintf("refused: KRaft controller %d holds /controller, so the metadata log is authoritative: change topics, configs and ACLs with Kafka's own tools", controller.BrokerID)}
	case migration.Null || migration.Present && migration.Offset >= 0:
		return zkread.Epoch{}, &answered{exitRefused, "refused: /migration shows that the metadata was migrated to KRaft: run migrator revert NAME --to initial first"}
	}
	epoch, err := r.ControllerEpoch(ctx)
	if err == nil && !epoch.Present {
		err = errors.New("/controller_epoch does not exist: no broker has ever been the controller of this cluster")
	}
	return epoch, err
}

func doRestore(ctx context.Context, cmd *cobra.Command, m config.Migration, doc restoreDoc, epoch zkread.Epoch) (err error) {
	z, err := execute.OpenZNodes(m.ZooKeeper.Connect, zkSession, connect.ZooKeeper(m.ZooKeeper), "")
	if err != nil {
		return err
	}
	defer z.Close()
	if err := z.Acquire(ctx, whoAmI()+", migrator backup restore"); err != nil {
		var held *execute.HeldError
		if errors.As(err, &held) {
			return &answered{exitRefused, "refused: " + err.Error()}
		}
		return err
	}
	meter := startActivity(cmd.ErrOrStderr(), "Restoring")
	defer meter.stop()
	count := meter.counter("steps")
	return z.Restore(ctx, epoch.ZnodeVersion, doc.Steps, func(n int) { count(n, len(doc.Steps)) })
}

// describeRestore shows every write and counts what is left as it is, by reason.
func describeRestore(doc restoreDoc) string {
	var b strings.Builder
	counts, asSaved := map[znodebackup.Deed]int{}, 0
	fmt.Fprintf(&b, "restore of %s into %s (cluster %s)\n", doc.File, doc.Name, doc.ClusterID)
	for _, s := range doc.Steps {
		counts[s.Deed]++
		if s.Why == znodebackup.AsSaved {
			asSaved++
			continue
		}
		fmt.Fprintf(&b, "  %-6s %s: %s\n", s.Deed, s.Path, s.Why)
	}
	if asSaved > 0 {
		fmt.Fprintf(&b, "  leave  %d znodes: %s\n", asSaved, znodebackup.AsSaved)
	}
	verb := "would be "
	if doc.Done {
		verb = ""
	}
	fmt.Fprintf(&b, "%d %screated, %d %schanged, %d unchanged; digest %s\n", counts[znodebackup.Create], verb, counts[znodebackup.Change], verb, counts[znodebackup.Leave], doc.Digest)
	return b.String()
}
