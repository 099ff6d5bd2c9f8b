package monitoring

import (
	"encoding/json"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"

	"migrator/test/monitoring/promtest"
)

type panel struct {
	Title   string
	Targets []struct {
		Expr, LegendFormat string
		Instant            bool
	}
	FieldConfig struct {
		Defaults struct {
			NoValue    string
			Thresholds struct {
				Steps []struct {
					Color string
					Value *float64
				}
			}
		}
		Overrides []struct {
			Matcher    struct{ Options string }
			Properties []struct{ Value struct{ FixedColor string } }
		}
	}
}

// panels returns the Grafana dashboard's panels with their variables substituted.
func panels(t *testing.T, migration string) []panel {
	t.Helper()
	var board struct{ Panels []panel }
	text := strings.NewReplacer("$__rate_interval", "5m", "$migration", migration).Replace(read(t, dashboard))
	if err := json.Unmarshal([]byte(text), &board); err != nil {
		t.Fatal(err)
	}
	return board.Panels
}

func dashboardQueries(t *testing.T) (exprs []string) {
	t.Helper()
	for _, p := range panels(t, "payments") {
		if len(p.Targets) == 0 {
			t.Errorf("panel %q has no queries", p.Title)
		}
		for _, q := range p.Targets {
			exprs = append(exprs, q.Expr)
		}
	}
	return exprs
}

func (p panel) color(legend string, value float64) (color string) {
	for _, step := range p.FieldConfig.Defaults.Thresholds.Steps {
		if step.Value == nil || value >= *step.Value {
			color = step.Color
		}
	}
	for _, o := range p.FieldConfig.Overrides {
		if regexp.MustCompile(strings.Trim(o.Matcher.Options, "/")).MatchString(legend) {
			color = o.Properties[0].Value.FixedColor
		}
	}
	return color
}

type tile struct{ text, color string }

// tiles evaluates the panels that show a current value, and returns their tiles by title.
func tiles(t *testing.T, prom *promtest.Server, migration string) map[string][]tile {
	t.Helper()
	out := map[string][]tile{}
	for _, p := range panels(t, migration) {
		if !p.Targets[0].Instant {
			continue
		}
		for _, q := range p.Targets {
			for _, sample := range prom.Query(q.Expr) {
				legend := q.LegendFormat
				for label, value := range sample.Labels {
					legend = strings.ReplaceAll(legend, "{{"+label+"}}", value)
				}
				out[p.Title] = append(out[p.Title], tile{legend, p.color(legend, sample.Value)})
			}
		}
		if len(out[p.Title]) == 0 { // Grafana gives an empty panel the color of its base threshold
			out[p.Title] = []tile{{p.FieldConfig.Defaults.NoValue, p.color("", math.Inf(-1))}}
		}
	}
	return out
}

func checkDashboardOfDeadService(t *testing.T, prom *promtest.Server) {
	t.Helper()
	for _, migration := range []string{"payments", "never-scraped"} {
		for title, got := range tiles(t, prom, migration) {
			want := tile{"", "#808080"}
			if migration == "payments" && slices.Contains([]string{"Severity", "Active conditions", "State"}, title) {
				want = tile{"payments: unknown", "red"}
			}
			if !slices.Equal(got, []tile{want}) {
				t.Errorf("without a service, the panel %q shows %v for %s, want %v", title, got, migration, want)
			}
		}
	}
}
