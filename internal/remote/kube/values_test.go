package kube

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestMergedVariables(t *testing.T) {
	const exported = "extraEnvVars:\n  - {name: B, value: \"\"}\n"
	for name, tt := range map[string]struct {
		own            []string
		exported, want string
	}{
		"no own values":        {[]string{"null\n", ""}, exported, `[{"name":"B","value":""}]`},
		"own variables":        {[]string{"extraEnvVars: [{name: A, value: 'on'}, {name: B, value: x}]"}, exported, `[{"name":"A","value":"on"},{"name":"B","value":""}]`},
		"the last list wins":   {[]string{"extraEnvVars: [{name: A}]", "\ufeffextraEnvVars: [{name: C}]\r\n", "replicaCount: 3"}, exported, `[{"name":"C"},{"name":"B"`},
		"a cleared list":       {[]string{"extraEnvVars: [{name: A}]", "extraEnvVars: null"}, exported, `[{"name":"B"`},
		"a template":           {[]string{"extraEnvVars: 'hunter2'"}, exported, "is not a list"},
		"no exported variable": {[]string{"extraEnvVars: 'template'"}, "a: &a 1\nb: *a\n", "<nil> <nil>"},
	} {
		t.Run(name, func(t *testing.T) {
			var files []string
			for _, text := range tt.own {
				files = append(files, filepath.Join(t.TempDir(), "values.yaml"))
				if err := os.WriteFile(files[len(files)-1], []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			values, err := mergedVariables(files, tt.exported)
			got := fmt.Sprint(err, " ", string(values))
			if values == nil {
				got = fmt.Sprint(err, " <nil>")
			}
			if !strings.Contains(got, tt.want) || strings.Contains(got, "hunter2") {
				t.Errorf("got %s, want %s", got, tt.want)
			}
		})
	}
}
