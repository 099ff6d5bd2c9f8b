package rehearse

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"migrator/internal/base/atomicfile"
	"migrator/internal/base/homedir"
	"migrator/internal/base/limit"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/server/service"
)

// Names within the folder of a rehearsal.
const (
	packFolder = "evidence"
	dataFolder = "data" // journal and file contents, which may hold secrets
	reportFile = "rehearsal.json"
)

// complete fills in defaults and refuses what makes no sense or may not be.
func (o *Existing) complete() error {
	i := slices.IndexFunc(o.File.Migrations, func(m config.Migration) bool { return m.Name == o.Name })
	if i < 0 {
		return usage("no migration %q in %s", o.Name, o.File.Path)
	}
	o.cfg = o.File.Migrations[i]
	if at := o.cfg.RehearsalAt; !o.cfg.Rehearsal {
		return usage("%s:%d: %s: %s is not marked for rehearsal, and this command approves every plan automatically, including finalize. If the cluster can be migrated and rebuilt at will, add `rehearsal: true` to its entry", cmp.Or(at.File, o.File.Path), at.Line, at.Path, o.Name)
	}
	if o.To == "" {
		o.To = cluster.Finalize
		if o.Revert {
			o.To = cluster.DualWrite
		}
	}
	switch {
	case !slices.Contains([]cluster.Phase{cluster.Initial, cluster.Load, cluster.DualWrite, cluster.Finalize}, o.To):
		return usage("--to %q: use initial, load, dual-write or finalize", o.To)
	case o.Revert && o.To == cluster.Finalize:
		return usage("--then-revert: finalize cannot be reverted; omit --to, or specify an earlier phase")
	case o.Patience < 0:
		return usage("--gate-timeout %s is negative", o.Patience)
	}
	o.Patience = cmp.Or(o.Patience, o.cfg.Gates.StepTimeout)
	if o.Open == nil {
		o.Open = service.Open
	}
	if err := o.folders(); err != nil {
		return err
	}
	return o.goOn()
}

// folders makes the folder of the rehearsal, or goes on in that of an earlier
// run that did not come to its end.
func (o *Existing) folders() error {
	out, err := filepath.Abs(cmp.Or(o.Out, "rehearsal-"+o.Name))
	if err != nil {
		return usage("--out %q: %v", o.Out, err)
	}
	o.Out = out
	if o.Data == "" {
		if o.Data, err = defaultDataDir(o.Name, out); err != nil {
			return usage("specify --data, because %v", err)
		}
	}
	if o.JUnit == "" {
		o.JUnit = filepath.Join(out, "junit.xml")
	}
	if err := os.MkdirAll(out, 0o755); err != nil {
		return usage("--out: %v", err)
	}
	if err := os.MkdirAll(filepath.Dir(o.JUnit), 0o755); err != nil {
		return usage("--junit: %v", err)
	}
	before, err := readReport(filepath.Join(out, reportFile))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return o.onlyOurs()
	case err != nil:
		return usage("--out %s: %v", out, err)
	case before.Name != o.Name:
		return usage("--out %s belongs to a rehearsal of %s", out, before.Name)
	case before.Result == Green || before.Result == Unkept:
		return usage("--out %s contains a completed rehearsal (%s): specify a different directory", out, before.Result)
	default:
		return nil
	}
}

// onlyOurs: without a report the folder is empty or holds what a killed run left.
func (o *Existing) onlyOurs() error {
	entries, err := os.ReadDir(o.Out)
	if err != nil {
		return usage("--out: %v", err)
	}
	ours := []string{dataFolder, "service.log", packFolder, packFolder + ".new", reportFile + ".new"}
	for _, e := range entries {
		interrupted := atomicfile.IsTemp(e.Name(), reportFile) || atomicfile.IsTemp(e.Name(), o.JUnit)
		if !slices.Contains(ours, e.Name()) && !interrupted && !strings.HasPrefix(e.Name(), filepath.Base(o.JUnit)) {
			return usage("--out %s: the directory is not empty", o.Out)
		}
	}
	return nil
}

func readReport(path string) (Report, error) {
	var r Report
	data, err := limit.EvidenceFile.ReadFile(path)
	if err != nil {
		return r, err
	}
	if err := json.Unmarshal(data, &r); err != nil {
		return r, fmt.Errorf("%s: %w", path, err)
	}
	return r, nil
}

// defaultDataDir is outside --out, which CI publishes. A rehearsal that has begun with its data there keeps it.
func defaultDataDir(name, out string) (string, error) {
	if _, err := os.Stat(filepath.Join(out, dataFolder)); err == nil {
		return filepath.Join(out, dataFolder), nil
	}
	state, err := homedir.Path(cmp.Or(os.Getenv("XDG_STATE_HOME"), "~/.local/state"))
	return filepath.Join(state, "migrator-rehearsal", fmt.Sprintf("%s-%.4x", name, sha256.Sum256([]byte(out)))), err
}
