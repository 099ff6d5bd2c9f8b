package architecture

import (
	"go/ast"
	"slices"
	"strings"
	"testing"
)

// pure are the packages whose answers depend on their arguments alone, so that
// a decision can be replayed and tested without a cluster.
var pure = []string{"base/calendar", "base/cmdline", "base/humanize", "base/lists", "base/sanitize", "base/shellquote", "base/slashpath", "base/textfile", "kafka/cluster", "kafka/configdef", "kafka/facts", "kafka/jaas", "kafka/kraftlog", "kafka/monitoring", "kafka/release", "kafka/traffic", "kafka/zksync",
	"configgen", "config/yamlhint", "phases", "phases/catalog", "phases/changes", "phases/diffgroup", "phases/digests", "phases/gates", "phases/handover", "phases/plan", "phases/planner", "phases/record", "phases/restartorder",
	"phases/runbook", "phases/schedule", "phases/upgrade", "revert", "quorum",
	"recovery", "history/series", "history/timeline", "engine/commands", "engine/status", "engine/status/waves",
	"preflight/draft", "preflight/findings", "preflight/privileges"}

const module = "migrator/"

func isPure(pkg string) bool {
	name, ok := strings.CutPrefix(pkg, "internal/")
	return ok && slices.Contains(pure, name)
}

func TestPurePackagesImportNothingThatTouchesTheWorld(t *testing.T) {
	banned := []string{"os", "io", "net", "log", "context", "sync", "syscall", "embed", "runtime", "math/rand", "crypto/rand", "crypto/tls", "path/filepath", "testing"}
	for _, f := range sources(t) {
		if !isPure(f.pkg) {
			continue
		}
		for _, imp := range f.imports() {
			// net/url reads text and opens nothing.
			if imp != "net/url" && slices.ContainsFunc(banned, func(b string) bool { return under(imp, b) }) {
				t.Errorf("%s imports %s: a pure package gets everything as an argument, so that the same facts always give the same decision", f.at, imp)
			}
		}
	}
}

func TestPurePackagesImportOnlyPurePackagesOfOurs(t *testing.T) {
	// config is read for its types: what migrations.yaml says is an argument.
	allowed := []string{"internal/config"}
	for _, f := range sources(t) {
		if !isPure(f.pkg) {
			continue
		}
		for _, imp := range f.imports() {
			ours, ok := strings.CutPrefix(imp, module)
			if ok && !isPure(ours) && !slices.Contains(allowed, ours) {
				t.Errorf("%s imports %s: through it a pure package could reach the world", f.at, imp)
			}
		}
	}
}

func TestClusterImportsNothingOfOurs(t *testing.T) {
	for _, f := range sources(t) {
		for _, imp := range f.imports() {
			if f.pkg == "internal/kafka/cluster" && strings.HasPrefix(imp, module) {
				t.Errorf("%s imports %s: the nouns stand below everything else", f.at, imp)
			}
		}
	}
}

func TestPurePackagesReadNoClock(t *testing.T) {
	clocks := []string{"Now", "Since", "Until", "Sleep", "After", "Tick", "NewTimer", "NewTicker", "AfterFunc"}
	for _, f := range sources(t) {
		for _, n := range f.uses("time") {
			if isPure(f.pkg) && slices.Contains(clocks, n.Name) {
				t.Errorf("%s:%d uses time.%s: a pure package is told the time, or a replayed journal would decide differently", f.at, f.line(n), n.Name)
			}
		}
	}
}

// owner says where a third-party module may be imported, and why only there.
type owner struct {
	module string // an import path or its beginning
	in     []string
	why    string
}

func owners() []owner {
	const wire = "the client's types stay behind one package, so that it can be replaced and its traps are handled once"
	const records = "internal/rehearse/simcluster/simlog"
	const fakes = "test/simwire" // the other end of the wire
	return []owner{
		{"github.com/go-zookeeper/zk", []string{"internal/zkread", "internal/rehearse/simcluster/znode_session.go", "internal/engine/execute/znode.go", "internal/engine/execute/znode_keeper.go", "internal/engine/execute/znode_marker.go", "internal/engine/execute/znode_topicids.go",
			"internal/engine/execute/znode_tokens.go",
			"internal/engine/execute/znode_notices.go", "internal/engine/execute/znode_expiry.go", "internal/engine/execute/znode_states.go", "internal/engine/execute/znode_hold.go", "internal/engine/execute/znode_quotas.go", "internal/engine/execute/znode_guards.go", "internal/engine/execute/znode_raise.go", "internal/engine/execute/znode_restore.go", "internal/engine/execute/znode_double.go"}, "reading ZooKeeper is one package; writes stand in few files: the migration's, a restore's, and those to a throwaway cluster"},
		{"github.com/klauspost/compress", []string{"internal/zkread/znodebackup"}, wire},
		{"filippo.io/age", []string{"internal/zkread/znodebackup"}, wire},
		{"github.com/twmb/franz-go/pkg/kbin", []string{"internal/kafka/kafkaread", "internal/kafka/canary", "internal/kafka/kafkaadmin", "internal/kafka/kraftlog", records, fakes}, wire},
		{"github.com/twmb/franz-go/pkg/kmsg", []string{"internal/kafka/kafkaread", "internal/kafka/canary", "internal/kafka/kafkaadmin", "internal/kafka/kraftlog", records, fakes}, wire},
		{"github.com/twmb/franz-go", []string{"internal/kafka/kafkaread", "internal/kafka/canary", "internal/kafka/kafkaadmin", "internal/kafka/churn", "internal/remote/connect", fakes}, wire},
		{"go.etcd.io/bbolt", []string{"internal/datadir/journal"}, wire},
		{"github.com/labstack/echo", []string{"internal/server/httpapi"}, wire},
		{"github.com/swaggest", []string{"internal/server/httpapi"}, wire},
		{"github.com/prometheus", []string{"internal/server/httpapi"}, wire},
		{"github.com/spf13/viper", []string{"internal/config"}, "viper changes the case of keys and must never see Kafka's"},
		{"github.com/spf13/pflag", []string{"internal/config", "cmd/migrator", "test/docgen"}, wire},
		{"github.com/spf13/cobra", []string{"cmd/migrator", "test/docgen"}, "commands are wiring, and the manual lists them"},
		{"github.com/goccy/go-yaml", []string{"internal/config", "internal/remote/kube", "test/nightly"}, wire},
		{"github.com/aymanbagabas/go-udiff", []string{"internal/configgen"}, wire},
		{"golang.org/x/crypto/ssh", []string{"internal/remote"}, "only remote reaches nodes"},
		{"github.com/coreos/go-oidc", []string{"internal/server/auth"}, wire},
		{"golang.org/x/time", []string{"internal/server/httpapi"}, "a limit on requests belongs where they arrive"},
		{"golang.org/x/text", []string{"internal/config", "internal/base/textfile"}, "text is decoded, and user names are normalized, in one place"},
		{"golang.org/x/oauth2", []string{"internal/server/auth", "internal/remote/connect"}, wire},
		{"github.com/jcmturner/gokrb5", []string{"internal/remote/connect"}, wire},
		{"golang.org/x/crypto/bcrypt", []string{"internal/server/auth"}, "only one place judges tokens"},
		{"github.com/skeema/knownhosts", []string{"internal/remote/sshlink"}, "only one place judges host keys"},
		{"github.com/skeema/knownhosts", []string{"internal/remote"}, "only remote reaches nodes"},
		{"github.com/pavlo-v-chernykh/keystore-go", []string{"internal/remote/connect", "internal/rehearse/lab"}, "key stores are read where connections are made"},
		{"github.com/youmark/pkcs8", []string{"internal/remote/connect", "internal/rehearse/lab"}, "key stores are read where connections are made"},
		{"software.sslmate.com/src/go-pkcs12", []string{"internal/remote/connect", "internal/rehearse/lab"}, "key stores are read where connections are made"},
		{"github.com/wneessen/go-mail", []string{"internal/server/notify"}, wire},
		{"mvdan.cc/sh", []string{"test/pastetest"}, "only tests parse shell syntax"},
		{"github.com/yuin/goldmark", []string{"test/docgen", "web/manual.go"}, "only the manual is Markdown"},
		{"github.com/google/go-cmp", []string{"test/docgen"}, "it compares in tests, and the program needs no manual"},
		{"golang.org/x/sync", []string{"internal"}, "goroutines in groups, no client"},
		{"golang.org/x/term", []string{"cmd/migrator"}, "only commands talk to a terminal"},
		{"charm.land/bubbletea", []string{"cmd/migrator/live.go"}, "only the live view redraws a terminal"},
		{"github.com/charmbracelet/x/ansi", []string{"cmd/migrator"}, "only commands talk to a terminal"},
		{"golang.org/x/sys", []string{"internal/remote/attributes.go", "cmd/migrator/typeahead_linux.go", "cmd/migrator/typeahead_darwin.go"},
			"a replaced file keeps its extended attributes, and a prompt discards earlier input"},
	}
}

func TestEachThirdPartyModuleStaysBehindItsPackage(t *testing.T) {
	for _, f := range sources(t) {
		for _, imp := range f.imports() {
			if first, _, _ := strings.Cut(imp, "/"); !strings.Contains(first, ".") {
				continue // standard library or ours
			}
			list := owners()
			i := slices.IndexFunc(list, func(o owner) bool { return under(imp, o.module) })
			if i < 0 {
				t.Errorf("%s imports %s, which no package owns yet: say here where it belongs and why", f.at, imp)
				continue
			}
			if !slices.ContainsFunc(list[i].in, func(place string) bool { return f.at == place || under(f.pkg, place) }) {
				t.Errorf("%s imports %s, which belongs in %s: %s", f.at, imp, strings.Join(list[i].in, ", "), list[i].why)
			}
		}
	}
}

func TestOnlyRemoteAndTheLabRunCommands(t *testing.T) {
	for _, f := range sources(t) {
		if under(f.pkg, "internal/remote") || under(f.pkg, "internal/rehearse/lab") || under(f.pkg, "internal/config/secrets") {
			continue // secrets runs the operator's password tool on this machine, never a command on a node
		}
		if f.at == "internal/server/auth/account.go" || f.pkg == "internal/server/setup" {
			continue // they ask this host's account database, and run sudo at the operator's terminal
		}
		if f.pkg == "test/monitoring/promtest" || f.pkg == "test/nightly" || f.pkg == "test/testcmd" {
			continue // they start Prometheus, go test and build tools
		}
		if slices.Contains(f.imports(), "os/exec") {
			t.Errorf("%s imports os/exec: commands on nodes go through remote, which bounds their time and output", f.at)
		}
	}
}

// writes of the ZooKeeper client, by method. The session's own calls are not among them.
var writes = []string{"Create", "CreateContainer", "CreateTTL", "CreateProtectedEphemeralSequential", "Set", "SetACL", "Delete", "Multi", "MultiCtx"}

func TestOnlyFewFilesWriteToZooKeeper(t *testing.T) {
	// permissions.go tries rights with writes of a version that no znode has.
	writers := []string{"internal/zkread/permissions.go", "internal/engine/execute/znode.go", "internal/engine/execute/znode_marker.go", "internal/engine/execute/znode_topicids.go",
		"internal/engine/execute/znode_tokens.go",
		"internal/engine/execute/znode_notices.go", "internal/engine/execute/znode_expiry.go", "internal/engine/execute/znode_states.go", "internal/engine/execute/znode_hold.go", "internal/engine/execute/znode_quotas.go", "internal/engine/execute/znode_guards.go", "internal/engine/execute/znode_raise.go", "internal/engine/execute/znode_restore.go", "internal/engine/execute/znode_double.go"}
	for _, f := range sources(t) {
		if _, ok := f.nameOf("github.com/go-zookeeper/zk"); !ok || slices.Contains(writers, f.at) {
			continue
		}
		ast.Inspect(f.ast, func(n ast.Node) bool {
			call, ok := n.(*ast.CallExpr)
			if !ok {
				return true
			}
			if sel, ok := call.Fun.(*ast.SelectorExpr); ok && slices.Contains(writes, sel.Sel.Name) {
				t.Errorf("%s:%d calls %s in a file that holds a ZooKeeper client: every write to ZooKeeper stands in one of %s", f.at, f.line(n), sel.Sel.Name, strings.Join(writers, ", "))
			}
			return true
		})
	}
}

func TestNothingBelowMainEndsTheProcessOrSleeps(t *testing.T) {
	for _, f := range sources(t) {
		if under(f.pkg, "cmd") || under(f.pkg, "test") {
			continue
		}
		for _, n := range f.uses("os") {
			if n.Name == "Exit" {
				t.Errorf("%s:%d calls os.Exit: only main ends the process, so that a half-done batch is brought to an end", f.at, f.line(n))
			}
		}
		for _, n := range f.uses("time") {
			if n.Name == "Sleep" && f.pkg != "internal/rehearse/lab" {
				t.Errorf("%s:%d calls time.Sleep: every wait ends with its context", f.at, f.line(n))
			}
		}
		for _, d := range f.ast.Decls {
			if fn, ok := d.(*ast.FuncDecl); ok && fn.Recv == nil && fn.Name.Name == "init" {
				t.Errorf("%s:%d has an init function: nothing runs before main says so", f.at, f.line(fn))
			}
		}
	}
}
