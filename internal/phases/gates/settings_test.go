package gates

import (
	"strings"
	"testing"

	"migrator/internal/kafka/facts"
)

func TestABrokerThatRunsWithAnotherFileIsNamedByItsKeys(t *testing.T) {
	for _, tt := range []struct {
		name string
		edit func(*facts.Setting)
		want Result
		says string
	}{
		{"as planned", func(*facts.Setting) {}, Pass, ""},
		{"another value", func(s *facts.Setting) { s.Value = "16" }, Fail, `broker 1: the effective num.io.threads is "16" (planned: "8"`},
		{"the line is missing on the node", func(s *facts.Setting) { s.Value, s.Source = "9", "default" }, Fail, `num.io.threads is "9" (planned:`},
		{"a dynamic value wins on purpose", func(s *facts.Setting) { s.Value, s.Source = "32", "dynamic-broker" }, Pass, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			v := described(moment)
			setAt(v.Snapshot.Settings, 1, func(list *[]facts.Setting) { tt.edit(&(*list)[1]) })
			got := judged(t, SettingsPlanned, v)
			if got.Result != tt.want || !strings.Contains(got.Evidence, tt.says) {
				t.Errorf("%s: %s; want %s with %q", got.Result, got.Evidence, tt.want, tt.says)
			}
		})
	}
}

func TestSettingsPlanned_FailsIfARemovedConfigIsStillEffective(t *testing.T) {
	for setting, want := range map[facts.Setting]Result{
		{Name: "control.plane.listener.name", Value: "CONTROL", Source: "static"}: Fail,
		{Name: "control.plane.listener.name", Null: true, Source: "default"}:      Pass,
		{Name: "zookeeper.connect", Source: "static"}:                             Pass, // Confluent's image defines an empty one
		{Name: "log.roll.hours", Value: "168", Source: "static"}:                  Pass, // the source of a synonym
	} {
		v := described(moment)
		setAt(v.Snapshot.Settings, 1, func(list *[]facts.Setting) { *list = append(*list, setting) })
		if got := judged(t, SettingsPlanned, v); got.Result != want {
			t.Errorf("%+v: %s (%s), want %s", setting, got.Result, got.Evidence, want)
		}
	}
}
