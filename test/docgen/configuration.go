package docgen

import "migrator/internal/config"

// Configuration is the page about every key and variable.
func Configuration() string {
	p := begin("Configuration", "Every key of `migrations.yaml` and of the users' file, and every variable of the environment. "+
		"`migrator init` writes a first `migrations.yaml`, `migrator validate --config migrations.yaml` says what is wrong in one; "+
		"the [example](../../migrations.yaml) is a whole one.\n\n"+
		"The column *unless said* tells what counts without the key. *needed* means that it has to be there. Other names are refused, but for those that begin with `x-`: they hold what aliases (`*name`) repeat. "+
		"`--config` also takes a folder, with a file for each cluster.")
	p.table([]string{"form", "how to write it"}, [][]string{
		{"text, number", "As it is. Quotes where it has `{`, `#` or `: ` in it."},
		{"time", "A number with its unit: `100ms`, `15s`, `10m`, `72h`, `3d`."},
		{"path", "Absolute. Of a node: on its machine. All others: on the machine of the service, where `~/` begins in the home of the service's user."},
		{"argv", "A command as a list of its arguments: `[systemctl, stop, \"kafka@{id}\"]`. No shell reads it."},
		{"secret", "Where it is kept, never itself: `{env: NAME}`, `{file: /path}` or `{command: [argv]}`, whose output it is."},
		{"keys, list", "Has keys of its own, or entries that begin with `-`. Short lists may stand in a line: `[b1:9092, b2:9092]`."},
	})
	p.paragraph("In paths, commands and settings of nodes, `{id}`, `{host}`, `{rack}`, `{port}` (controllers) and `{properties}` stand for what the node has. Inside `[ ]` such text needs quotes.")
	for _, s := range config.KeySections() {
		p.heading(s.Title)
		p.paragraph(s.Intro)
		p.keys(s.Keys)
	}
	p.heading("The environment")
	p.paragraph("Of the process, with the flags that say the same. A flag counts first.")
	p.keys(config.ProcessKeys())
	return p.String()
}

func (p *page) keys(keys []config.Key) {
	var rows [][]string
	for _, k := range keys {
		rows = append(rows, []string{code(k.Path), k.Form, k.Default, k.Meaning, code(k.Example)})
	}
	p.table([]string{"key", "form", "unless said", "what it is", "example"}, rows)
}
