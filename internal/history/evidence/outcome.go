package evidence

import (
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"migrator/internal/base/limit"
)

// ReportFile is the pack's human-readable report.
const ReportFile = "report.html"

// Renderer turns a pack into its report.
type Renderer func(Pack) ([]byte, error)

// Outcome is the verdict of a rehearsal, which checks more than the journal records.
type Outcome struct {
	Passed bool    `json:"passed"`
	Why    string  `json:"why,omitempty"`
	Checks []Check `json:"checks,omitempty"`
}

// Check is one thing that a rehearsal has verified.
type Check struct {
	Text string `json:"text"`
	Kept bool   `json:"kept"`
	Seen string `json:"seen"`
}

// Conclude adds a rehearsal's verdict to the pack in dir.
func Conclude(dir string, outcome Outcome, render Renderer) error {
	listed, err := compare(dir)
	if err != nil {
		return err
	}
	p, err := readVerified(dir, listed)
	if err != nil {
		return err
	}
	p.Outcome = &outcome
	changed, err := documents(p, render)
	if err != nil {
		return err
	}
	all := slices.Clone(changed)
	for _, name := range slices.Sorted(maps.Keys(listed)) {
		if name == packFile || name == ReportFile {
			continue
		}
		data, err := limit.EvidenceFile.ReadFile(filepath.Join(dir, filepath.FromSlash(name)))
		if err != nil {
			return fmt.Errorf("read the evidence pack: %w", err)
		}
		all = append(all, File{name, data})
	}
	return Write(dir, append(changed, File{sumsFile, sums(all)}))
}

func documents(p Pack, render Renderer) ([]File, error) {
	doc, err := json.MarshalIndent(p, "", "  ")
	if err != nil {
		return nil, fmt.Errorf("encode evidence.json: %w", err)
	}
	page, err := render(p)
	return []File{{packFile, append(doc, '\n')}, {ReportFile, page}}, err
}
