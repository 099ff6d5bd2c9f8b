package docgen

import "migrator/internal/config"

// Configuration generates the reference for configuration keys and environment variables.
func Configuration() string {
	p := newPage("Configuration", "This page lists every key of `migrations.yaml` and of the users file, and every environment variable. "+
		"`migrator init` generates a first `migrations.yaml`, and `migrator validate --config migrations.yaml` reports its errors. "+
		"The [annotated example](../../migrations.yaml) is a complete file.\n\n"+
		"The *default* column shows the value that applies without the key. Unknown keys are rejected, except those that start with `x-`, which you can use for YAML anchors that aliases (`*name`) refer to. "+
		"`--config` also accepts a directory with one file for each cluster.\n\n"+
		"YAML files and files with a secret must be UTF-8, or UTF-16 with a byte order mark. Any other encoding is an error.")
	p.table([]string{"form", "syntax"}, [][]string{
		{"text, number", "A plain value. Quote it if it contains `{`, `#` or `: `."},
		{"time", "A number with a unit: `100ms`, `15s`, `10m`, `72h`, `3d`."},
		{"path", "An absolute path. A node's paths are on its host. All other paths are on the service's host, where `~/` is the home directory of the service's user."},
		{"argv", "A command as a list of arguments: `[systemctl, stop, \"kafka@{id}\"]`. It does not run in a shell."},
		{"secret", "A reference to the secret, never the secret itself: `{env: NAME}`, `{file: /path}`, or `{command: [argv]}` for a command that prints it."},
		{"keys, list", "A mapping with its own keys, or a list whose entries start with `-`. A short list can be written on one line: `[b1:9092, b2:9092]`."},
	})
	p.paragraph("In the paths, commands and settings of a node, `{id}`, `{host}`, `{rack}`, `{port}` (controllers only) and `{properties}` are replaced with that node's values. Inside `[ ]`, quote any value that contains a placeholder.")
	for _, s := range config.KeySections() {
		p.heading(s.Title)
		p.paragraph(s.Intro)
		p.keys(s.Keys)
	}
	p.heading("Environment variables")
	p.paragraph("Most variables have an equivalent flag, which takes precedence.")
	p.keys(config.ProcessKeys())
	return p.String()
}

func (p *page) keys(keys []config.Key) {
	var rows [][]string
	for _, k := range keys {
		rows = append(rows, []string{code(k.Path), k.Form, k.Default, k.Meaning, code(k.Example)})
	}
	p.table([]string{"key", "form", "default", "description", "example"}, rows)
}
