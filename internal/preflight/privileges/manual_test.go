package privileges

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var update = flag.Bool("update", false, "rewrite the manual's ACLs and sudo rules")

func TestManual_ListsThePrivileges(t *testing.T) {
	checkPart(t, "reference/access.md", `(?s)### Kafka ACLs\n.*?\n((?:\|[^\n]*\n)+)`, aclTable())
	checkPart(t, "nodes.md", "(?s)### Restrict sudo\n.*?```text\n(.*?)```", Sudoers)
}

func aclTable() string {
	var table strings.Builder
	table.WriteString("| Resource | Operation | Needed to | Preflight | Quorum recovery |\n|---|---|---|---|---|\n")
	for _, a := range ACLs("__migrator_canary", "NAME") {
		resource, recovery := a.Resource, ""
		if a.Resource != Cluster {
			resource += " `" + a.Name + "`"
		}
		need := map[Need]string{Used: "Required and used", Required: "Required", Optional: "Optional"}[a.Need]
		if a.If.Text != "" {
			need += " if " + a.If.Text
		}
		if a.Recovery {
			recovery = "Required"
		}
		fmt.Fprintf(&table, "| %s | %s | %s | %s | %s |\n", resource, a.Operation, a.Purpose, need, recovery)
	}
	return table.String()
}

// checkPart compares the pattern's group in a page with want, or replaces it.
func checkPart(t *testing.T, name, pattern, want string) {
	t.Helper()
	path := "../../../docs/" + name
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	page := string(data)
	at := regexp.MustCompile(pattern).FindStringSubmatchIndex(page)
	if at == nil {
		t.Fatalf("docs/%s does not match %q", name, pattern)
	}
	if *update {
		if err := os.WriteFile(path, []byte(page[:at[2]]+want+page[at[3]:]), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if diff := cmp.Diff(page[at[2]:at[3]], want); diff != "" {
		t.Errorf("docs/%s is out of date: run `make update` (-file +program):\n%s", name, diff)
	}
}
