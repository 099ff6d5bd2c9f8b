package config_test

import (
	"strings"
	"testing"

	"migrator/internal/config"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

const (
	brokerStopLine = `        stop: [lab, stop, "{id}"]`
	zookeeperLine  = `    zookeeper: {connect: "127.0.0.1:2181"}`
	defaultsHead   = "    broker_defaults:\n      access: {kind: local}\n"
)

func TestParse_ExplainsSyntaxErrors(t *testing.T) {
	const misplaced = "invalid YAML: value is not allowed in this context; check the indentation and punctuation of this line and the one above"
	for name, c := range map[string]struct{ old, new, want string }{
		"overindented key":              {brokerStopLine, " " + brokerStopLine, "11:10: " + misplaced},
		"underindented key":             {brokerStopLine, brokerStopLine[1:], "11:8: " + misplaced},
		"underindented first key":       {defaultsHead, "    broker_defaults:\n     access: {kind: local}\n", "7:7: " + misplaced},
		"overindented section":          {"    controllers:", "     controllers:", "31:6: " + misplaced},
		"overindented list item":        {"      - {id: 3002", "       - {id: 3002", "33:8: " + misplaced},
		"tab indentation":               {"        start: [lab", "\tstart: [lab", "10:1: tab character: indent YAML with spaces"},
		"no space after a colon":        {"logs: none", "logs:none", "8:11: add a space after the colon"},
		"no colon":                      {"logs: none", "logs none", "8:11: add a colon after the key"},
		"no colon before nested keys":   {"      commands:", "      commands", "9:15: add a colon after the key"},
		"equals sign as separator":      {"logs: none", "logs=none", "8:11: separate a key from its value with a colon and a space, not with ="},
		"equals sign in a flow mapping": {"- {id: 3001", "- {id=3001", "32:10: migrations[0].controllers[0].id: separate a key from its value with a colon and a space: write id: ..."},
		"equals sign in the only key":   {zookeeperLine, "    zookeeper:\n      connect=127.0.0.1:2181", "4:7: migrations[0].zookeeper.connect: separate a key from its value with a colon and a space: write connect: ..."},
		"no space after a dash":         {"      - id: 0", "      -id: 0", "28:7: a list item starts with a dash and a space"},
		"unclosed list":                 {`bootstrap: ["127.0.0.1:9092"]}`, `bootstrap: ["127.0.0.1:9092"}`, "4:40: this [ is never closed: add a ]"},
		"unclosed list at end of line":  {brokerStopLine, brokerStopLine[:len(brokerStopLine)-1], "11:15: this [ is never closed: add a ]"},
		"unclosed brace":                {"access: {kind: local}", "access: {kind: local", "6:15: this { is never closed: add a }"},
		"missing closing quote":         {`stop: [lab, stop, "{id}"]`, `stop: [lab, stop, "{id}]`, "11:27: unmatched quote"},
		"missing opening quote":         {`stop: [lab, stop, "{id}"]`, `stop: [lab, stop, {id}x"]`, "11:32: unmatched quote"},
		"unclosed quote outside a list": {"name: small", `name: "small`, "2:11: unmatched quote"},
		"colon in an unquoted value":    {approve, "    waivers:\n      - code: MIG283\n        reason: scratch: unused\n", "38:17: put quotes around a value that contains a colon and a space, or move the second key to its own line"},
		"value starts with @":           {approve, "    waivers:\n      - code: MIG283\n        reason: @ops knows\n", "38:17: put quotes around a value that starts with this character"},
		"value starts with >":           {approve, "    waivers:\n      - code: MIG283\n        reason: >=3 replicas\n", "38:17: put quotes around a value that starts with this character"},
		"list item starts with >":       {brokerStopLine, "        stop: [lab, >>stop]", "11:21: put quotes around a value that starts with this character"},
		"regex escape in double quotes": {brokerStopLine, `        stop: [pkill, -f, "kafka\.Kafka"]`, "11:33: a backslash in double quotes starts an escape sequence: use single quotes"},
		"C-style comment":               {brokerStopLine, "// stops\n" + brokerStopLine, "11:1: a YAML comment starts with #"},
		"unrendered template line":      {brokerStopLine, "{% if old %}\n" + brokerStopLine, "11:1: unrendered template line: render the template first, then validate the result"},
		"merge conflict": {brokerStopLine, "<<<<<<< HEAD\n" + brokerStopLine + "\n=======\n        stop: [lab, halt]\n>>>>>>> main",
			"11:1: unresolved merge conflict: keep one side and delete the conflict markers"},
		"no comma between lines of JSON": {zookeeperLine, "    zookeeper: {\n      \"tls\": {}\n      \"connect\": \"127.0.0.1:2181\"}", "5:7: invalid YAML: ',' or '}' must be specified; check the indentation and punctuation of this line and the one above"},
	} {
		t.Run(name, func(t *testing.T) { assertProblems(t, editMinimal(t, c.old, c.new), c.want) })
	}
}

// Text pasted from a wiki, chat or word processor can contain lookalike characters.
func TestParse_RepairsPastedTextWithAWarning(t *testing.T) {
	base := editMinimal(t)
	clean, err := config.Parse("f", []byte(base))
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"braces without quotes": strings.NewReplacer(`"{id}"`, "{id}", `"/lab/data-{id}"`, "/lab/data-{id}").Replace(base),
		"curly quotes":          strings.NewReplacer(`"{id}"`, "“{id}”", "small", "“small”").Replace(base),
		"nonbreaking spaces":    strings.NewReplacer("\n      ", "\n\u00a0\u00a0    ", "logs: none", "logs:\u00a0none", "id: 3001", "id:\u00a03001").Replace(base),
		"Markdown code fence":   "```yaml\n" + base + "```\n",
	} {
		t.Run(name, func(t *testing.T) {
			file, err := config.Parse("f", []byte(text))
			if err != nil || len(file.Warnings) <= len(clean.Warnings) || file.Warnings[0].Line == 0 {
				t.Errorf("warnings %v, error %v", file.Warnings, err)
			}
			if diff := cmp.Diff(clean.Migrations, file.Migrations, cmpopts.IgnoreFields(config.Migration{}, "RehearsalAt")); diff != "" {
				t.Errorf("parsed config differs (-want +got):\n%s", diff)
			}
		})
	}
}
