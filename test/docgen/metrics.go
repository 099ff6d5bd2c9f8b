package docgen

import (
	"regexp"
	"slices"
	"strings"
)

// Alert is an alerting rule in deploy/prometheus.
type Alert struct {
	Alert       string
	Expr        string
	For         string
	Labels      map[string]string
	Annotations map[string]string
}

var (
	sample = regexp.MustCompile(`^(migrator_\w+)(\{.*\})? `)
	label  = regexp.MustCompile(`(\w+)="`)
	value  = regexp.MustCompile(`\{\{ *\$(?:labels\.)?(\w+)[^}]*\}\}`)
)

// Metrics generates the metrics reference from a /metrics response and the alerting rules.
func Metrics(exposition string, alerts []Alert) string {
	p := newPage("Metrics and alerts", "The service exposes Prometheus metrics at `/metrics`. A value that is unknown has no sample. "+
		"The standard `go_` and `process_` metrics are exposed too and are not listed here. "+
		"The alerts are defined in [migrator.rules.yml](../../deploy/prometheus/migrator.rules.yml). "+
		"[Monitoring and notifications](../monitoring.md) explains how to set up Prometheus and Grafana.")
	p.heading("Metrics")
	p.table([]string{"metric", "type", "labels", "description"}, metricRows(exposition))
	p.heading("Alerts")
	var rows [][]string
	for _, a := range alerts {
		rows = append(rows, []string{code(a.Alert), a.Labels["severity"], code(a.Expr), a.For, fillPlaceholders(a.Annotations["summary"]) + " " + fillPlaceholders(a.Annotations["description"])})
	}
	p.table([]string{"alert", "severity", "expression", "for", "message"}, rows)
	return p.String()
}

// fillPlaceholders replaces template variables with readable placeholders, such as NAME for the
// migration.
func fillPlaceholders(text string) string {
	return value.ReplaceAllStringFunc(text, func(variable string) string {
		switch name := value.FindStringSubmatch(variable)[1]; name {
		case "migration":
			return "NAME"
		case "value":
			return "N"
		default:
			return strings.ToUpper(name)
		}
	})
}

func metricRows(exposition string) [][]string {
	var rows [][]string
	var help, kind string
	for _, line := range strings.Split(exposition, "\n") {
		if text, ok := strings.CutPrefix(line, "# HELP "); ok {
			_, help, _ = strings.Cut(text, " ")
			continue
		}
		if text, ok := strings.CutPrefix(line, "# TYPE "); ok {
			_, kind, _ = strings.Cut(text, " ")
			continue
		}
		m := sample.FindStringSubmatch(line)
		if m == nil || slices.ContainsFunc(rows, func(r []string) bool { return r[0] == code(m[1]) }) {
			continue
		}
		var labels []string
		for _, l := range label.FindAllStringSubmatch(m[2], -1) {
			labels = append(labels, code(l[1]))
		}
		rows = append(rows, []string{code(m[1]), kind, strings.Join(labels, ", "), help})
	}
	return rows
}
