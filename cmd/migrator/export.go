package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"migrator/internal/config"
	"migrator/internal/engine/dryrun"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/handover"
	"migrator/internal/remote/kube"
)

// exportDoc is the output of --format json.
type exportDoc struct {
	Migration string          `json:"migration"`
	ClusterID string          `json:"cluster_id"`
	Of        string          `json:"of"` // "final", or the name of a plan
	Nodes     []handover.Node `json:"nodes"`
}

func newExportCommand() *cobra.Command {
	var path, format, phase, out string
	var b book
	var upgrade kube.Upgrade
	cmd := &cobra.Command{
		Use:   "export [NAME] [--format json|ansible|hiera|helm] [--phase PHASE | --revert PHASE] [--out DIR] [--chart CHART]",
		Short: "export the final configs, or those of one plan, for configuration management",
		Long: `export reads the cluster and prints the properties file that each node has at the end of
the migration, with its differences from the present file. With --phase or --revert, it
prints the files that this one plan writes. It changes nothing.

ansible and hiera produce one YAML file for each host. helm produces the values for the
chart of brokers in a StatefulSet. Secret values are never exported: the YAML files refer
to them by name.

With --chart, export also verifies the Helm values. It renders the chart with helm, applies
the StatefulSet as a server-side dry run, and runs its entrypoint in trial pods.`,
		Example: `  migrator migration export payments --format ansible --out host_vars
  migrator migration export payments --phase hybrid --format json
  migrator migration export payments --format helm --chart ./kafka-31.5.0.tgz > kraft-values.yaml`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case !slices.Contains([]string{"json", "ansible", "hiera", "helm"}, format):
				return usagef("--format %q: specify json, ansible, hiera or helm", format)
			case phase != "" && cluster.Phase(phase).Index() < 0:
				return usagef("--phase %q: specify one of %v", phase, cluster.Phases())
			case out != "" && (format == "json" || format == "helm"):
				return usagef("--out applies only to ansible and hiera: redirect the output of %s instead", format)
			case format == "helm" && phase+b.revert != "":
				return usagef("--format helm exports only the final state, because a chart must not change during the migration")
			case upgrade.Chart != "" && format != "helm":
				return usagef("--chart applies only to --format helm")
			case len(upgrade.Files) > 0 && upgrade.Chart == "":
				return usagef("--values requires --chart")
			}
			if err := b.check(phase, false); err != nil {
				return err
			}
			m, err := loadToRender(cmd, path, args)
			if err != nil {
				return err
			}
			p, err := process(cmd)
			if err != nil {
				return err
			}
			reading := startActivity(cmd.ErrOrStderr(), "Reading the cluster")
			s, err := dryrun.Look(cmd.Context(), m, cluster.Phase(phase), b.kept(m), newQuietLog(cmd, p.LogLevel))
			reading.stop()
			if err != nil {
				return err
			}
			doc, files, err := exported(s, m, b, phase)
			switch {
			case err != nil:
				return &answered{code: exitRefused, text: fmt.Sprintf("nothing to export for %s: %v", m.Name, err)}
			case format == "helm":
				return exportHelm(cmd, s, m, files, upgrade)
			case format == "ansible":
				return printDocuments(cmd.OutOrStdout(), out, handover.Ansible(doc.Nodes))
			case format == "hiera":
				return printDocuments(cmd.OutOrStdout(), out, handover.Hiera(doc.Nodes))
			}
			return printJSON(cmd.OutOrStdout(), doc)
		},
	}
	configFlag(cmd, &path)
	cmd.Flags().StringVar(&format, "format", "json", "json, ansible, hiera or helm")
	cmd.Flags().StringVar(&phase, "phase", "", "export the files that the plan of this phase writes")
	cmd.Flags().StringVar(&b.revert, "revert", "", "export the files that this revert writes: load, initial or software")
	pathVar(cmd.Flags(), &out, "out", "", "write HOST.yaml for each host to this `directory`")
	pathVar(cmd.Flags(), &upgrade.Chart, "chart", "", "verify the Helm values with this `chart`: a directory, an archive or a URL")
	cmd.Flags().StringArrayVar(&upgrade.Files, "values", nil, "with --chart, also apply the values in this `file`, before the exported ones")
	return cmd
}

func exported(s dryrun.Seen, m config.Migration, b book, phase string) (doc exportDoc, files map[int32][]byte, err error) {
	doc = exportDoc{Migration: m.Name, ClusterID: s.ClusterID, Of: "final"}
	if phase+b.revert == "" {
		files, err = handover.Final(m, s.Snapshot)
	} else {
		built, failed := b.build(s, m)
		doc.Of, files, err = built.Plan.Called(), handover.OfPlan(built), failed
	}
	if err == nil {
		doc.Nodes, err = handover.Describe(m, s.Snapshot, files)
	}
	return doc, files, err
}

// printDocuments never overwrites a file: the directory may hold other variables of the same hosts.
func printDocuments(w io.Writer, dir string, documents []handover.Document) error {
	for _, d := range documents {
		if dir == "" {
			fmt.Fprint(w, d.Text)
		} else if _, err := os.Lstat(filepath.Join(dir, d.Host+".yaml")); err == nil {
			return usagef("%s exists, so nothing was written: specify an empty directory with --out", filepath.Join(dir, d.Host+".yaml"))
		}
	}
	if dir == "" {
		return nil
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for _, d := range documents {
		file := filepath.Join(dir, d.Host+".yaml")
		if err := writeNew(file, []byte(d.Text)); err != nil {
			return err
		}
		fmt.Fprintln(w, file)
	}
	return nil
}
