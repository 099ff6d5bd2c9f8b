package startcheck

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/remote"
	"migrator/internal/remote/noderead"
)

// tryUnit reads a test and a path from each input line, and prints the index of each that fails.
// Then it starts the Java $1, which it looks up in the directories $2, with the other arguments.
const tryUnit = `echo probing
i=0
while IFS='	' read -r test p other; do
  case $test in
  program) [ -x "$p" ] && [ ! -d "$p" ] ;;
  enter) [ -d "$p" ] && [ -x "$p" ] ;;
  read) [ -r "$p" ] ;;
  create) while [ -n "$p" ] && [ ! -e "$p" ]; do p=${p%/*}; done; [ -w "${p:-/}" ] ;;
  write) [ -d "$p" ] && [ -w "$p" ] ;;
  same) [ "$(readlink -f "$p" || echo "$p")" = "$(readlink -f "$other" || echo "$other")" ] ;;
  esac || echo "fault	$i"
  i=$((i + 1))
done
java=$(PATH=$2; command -v "$1") && [ -x "$java" ] || { echo "no java"; echo end; exit; }
shift 2
unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
cd /; { echo 1000 >/proc/self/oom_score_adj; } 2>/dev/null
said=$("$java" "$@" -XX:-AlwaysPreTouch -XX:-UsePerfData -XX:ErrorFile=/dev/null -version 2>&1) || echo "rejected	$java	$(echo "$said" | grep -v -i 'warning\|^Error: Could not create\|^Error: A fatal' | head -n 3 | tr '\n' ' ')"
echo end`

// systemdPath is the PATH of a service that sets none.
const systemdPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

// CheckUnit finds out whether the systemd unit of a node that has never run could start it.
// It does not run the unit's command, which may have effects. It tests the files that the unit
// names as the unit's user, and gives the unit's JVM options to its Java.
func CheckUnit(ctx context.Context, host remote.Node, n config.Node) (facts.StartCheck, error) {
	ctx, cancel := context.WithTimeout(ctx, probeLimit)
	defer cancel()
	u, err := showUnit(ctx, host, n)
	if err != nil || !u.loaded || len(u.argv) == 0 {
		return facts.StartCheck{}, err // preflight reports a missing unit with the start command
	}
	t := unitTrial{unit: u, future: func(p string) string { return p }}
	if s, _ := n.SoftwareOf(cluster.Bridge); len(s.Install) > 0 {
		link, linked := noderead.LinkOf(s.Install)
		if !linked {
			return facts.StartCheck{NotRun: "`install` has yet to put Kafka on the host"}, nil
		}
		t.future = func(p string) string {
			future, _ := move{from: []string{link.Path}, to: link.Target}.future(p)
			return future
		}
	}
	if err := t.readEnvironment(ctx, host); err != nil {
		return facts.StartCheck{}, err
	}
	t.plan(n)
	return t.run(ctx, host)
}

func showUnit(ctx context.Context, host remote.Node, n config.Node) (unit, error) {
	name, _ := n.Unit()
	res, err := host.Run(ctx, []string{"systemctl", "show", "--property=" + strings.Join(unitProperties, ","), "--", name})
	if err == nil && (res.Exit != 0 || res.Truncated) {
		err = fmt.Errorf("systemctl show exited with code %d", res.Exit)
	}
	return parseUnit(res.Output()), err
}

type unitTrial struct {
	unit
	future  func(path string) string // where a path leads once `install` has run
	faults  []string
	checks  []check
	java    string
	options []string
	// direct: the unit runs Java or Kafka's start script, so nothing else selects the Java.
	direct bool
}

func (t *unitTrial) fault(format string, args ...any) {
	t.faults = append(t.faults, sanitize.Line(fmt.Sprintf(format, args...)))
}

func (t *unitTrial) test(test, p, fault string, more ...string) {
	if path.IsAbs(p) && !strings.ContainsAny(p+strings.Join(more, ""), "\t\r\n") {
		t.checks = append(t.checks, check{append([]string{test, t.future(p)}, more...), sanitize.Line(fault)})
	}
}

func (t *unitTrial) readEnvironment(ctx context.Context, host remote.Node) error {
	for _, f := range t.environmentFiles {
		text, err := host.ReadFile(ctx, t.future(f.path))
		switch {
		case err == nil:
			t.readVariables(string(text))
		case !errors.Is(err, fs.ErrNotExist):
			return fmt.Errorf("read its EnvironmentFile: %w", err)
		case !f.optional && !strings.ContainsAny(f.path, "*?["):
			t.fault("its EnvironmentFile %s does not exist", f.path)
		}
	}
	return nil
}

// optionVariables are those that kafka-run-class.sh or the JVM itself turns into JVM options.
var optionVariables = []string{"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "KAFKA_HEAP_OPTS", "KAFKA_JVM_PERFORMANCE_OPTS", "KAFKA_GC_LOG_OPTS", "KAFKA_JMX_OPTS", "KAFKA_LOG4J_OPTS", "KAFKA_OPTS", "EXTRA_ARGS"}

func (t *unitTrial) plan(n config.Node) {
	argv, unset := t.expand()
	for _, name := range unset {
		t.fault("ExecStart uses ${%s}, which the unit does not set", name)
	}
	for _, name := range slices.Sorted(maps.Keys(t.environment)) {
		if strings.Contains(t.environment[name], configgen.Redacted) {
			t.fault("%s still has %s in place of a secret", name, configgen.Redacted)
		}
	}
	t.test("program", argv[0], "it cannot run "+argv[0])
	t.test("enter", t.directory, "it cannot enter its WorkingDirectory "+t.directory)
	program := path.Base(argv[0])
	t.direct = program == "java" || strings.HasPrefix(program, "kafka-server-start")
	options := t.chooseJava(argv)
	if logs := t.environment["LOG_DIR"]; !t.prepares {
		t.test("create", logs, "it cannot write to LOG_DIR, "+logs)
	}
	for _, option := range options {
		t.planOption(option)
	}
	// A literal path is compared with migrations.yaml together with the start command.
	literal := slices.ContainsFunc(t.argv, isPropertiesFile)
	switch at := slices.IndexFunc(argv, isPropertiesFile); {
	case literal || n.Deliver != nil:
	case at >= 0:
		t.test("same", argv[at], "it would start Kafka with "+argv[at]+" instead of "+n.Properties, t.future(n.Properties))
	case t.direct && len(unset) == 0 && !slices.Contains(argv, n.Properties):
		t.fault("ExecStart names no properties file")
	}
}

func isPropertiesFile(word string) bool {
	return path.IsAbs(word) && strings.HasSuffix(word, ".properties") && !strings.Contains(word, "log4j")
}

// chooseJava returns the options that this Java gets.
func (t *unitTrial) chooseJava(argv []string) (options []string) {
	variables := optionVariables
	switch home := t.environment["JAVA_HOME"]; {
	case path.Base(argv[0]) == "java":
		t.java, variables, options = argv[0], variables[:2], argv[1:]
	case home != "":
		t.java = home + "/bin/java"
	default:
		t.java = "java"
	}
	for _, name := range variables {
		options = append(options, strings.Fields(t.environment[name])...)
	}
	return options
}

var (
	// inputProperty names a file that the JVM or Kafka reads.
	inputProperty = regexp.MustCompile(`(?i)^-D[\w.]*(config|conf|configuration|configurationFile|password\.file|access\.file|store|location|policy)$`)
	inputFile     = regexp.MustCompile(`\.(jar|so|ya?ml|properties|json|conf)$`)
	// effectful options write a file or run a command.
	effectful = regexp.MustCompile(`^-XX:(StartFlightRecording|ArchiveClassesAtExit|DumpLoadedClassList|LogFile|OnError|\+LogVMOutput)`)
)

// planOption passes on only those options that open no port and write no file.
func (t *unitTrial) planOption(option string) {
	name, value, _ := strings.Cut(option, "=")
	need := func(p, by string) {
		if strings.Contains(p, "$") {
			t.fault("%s refers to %s, but systemd does not expand variables inside of variables", by, p)
		}
		t.test("read", p, fmt.Sprintf("it cannot read %s (for %s)", p, by))
	}
	switch agent, _, _ := strings.Cut(option, ":"); {
	case agent == "-javaagent" || agent == "-agentpath":
		for _, p := range pathsIn(option) {
			if inputFile.MatchString(p) {
				need(p, agent)
			}
		}
	case inputProperty.MatchString(name) && strings.Contains(value, "/") && !configgen.LooksSecret(option):
		need(strings.TrimPrefix(strings.TrimPrefix(value, "="), "file:"), name)
	case agent == "-Xlog" || agent == "-Xloggc":
		// Java 8 rejects this form of -Xlog like any other.
		t.options = append(t.options, map[string]string{"-Xlog": "-Xlog:disable", "-Xloggc": "-Xloggc:/dev/null"}[agent])
		for _, p := range pathsIn(option) {
			if dir := path.Dir(p); !t.prepares && dir != path.Clean(t.environment["LOG_DIR"]) {
				t.test("write", dir, fmt.Sprintf("it cannot write to %s (for %s)", dir, agent))
			}
		}
	case strings.HasPrefix(option, "-X") && !strings.HasPrefix(option, "-Xrun") && !effectful.MatchString(option),
		strings.HasPrefix(option, "--") && strings.Contains(option, "=") && !strings.HasPrefix(option, "--override"), option == "-d64", option == "-server":
		t.options = append(t.options, option)
	}
}

func (t *unitTrial) run(ctx context.Context, host remote.Node) (facts.StartCheck, error) {
	user := cmp.Or(t.user, "root")
	res, err := host.Run(ctx, []string{"sh", "-c", `id -un && id -un -- "$1"`, "sh", user})
	if err != nil {
		return facts.StartCheck{}, err
	}
	names := strings.Fields(res.Output())
	if len(names) != 2 {
		t.fault("its user %s does not exist", user)
		return facts.StartCheck{Faults: t.faults}, nil
	}
	var input strings.Builder
	for _, c := range t.checks {
		input.WriteString(strings.Join(c.fields, "\t") + "\n")
	}
	if path.IsAbs(t.java) {
		t.java = t.future(t.java)
	}
	script := slices.Concat([]string{tryUnit, "sh", t.java, cmp.Or(t.environment["PATH"], systemdPath)}, t.options)
	answer, err := runAs(ctx, host, nil, noderead.SwitchUserCommands(names[1], names[0]), script, []byte(input.String()))
	if errors.Is(err, errNoUser) {
		return facts.StartCheck{Faults: t.faults, NotRun: "migrator cannot run commands as " + sanitize.Line(user)}, nil
	}
	return t.interpret(answer), err
}

func (t *unitTrial) interpret(answer string) facts.StartCheck {
	out := facts.StartCheck{NotRun: whyUnfinished(answer)}
	unknownJava := ""
	for line := range strings.Lines(answer) {
		switch fields := strings.Split(strings.TrimSuffix(line, "\n"), "\t"); {
		case fields[0] == "end":
			out.NotRun = unknownJava
		case fields[0] == "no java" && t.direct:
			t.fault("its Java, %s, is missing", t.java)
		case fields[0] == "no java":
			unknownJava = "the Java that its start script uses is unknown"
		case fields[0] == "rejected" && len(fields) == 3:
			t.fault("%s rejects its JVM options: %s", fields[1], strings.TrimSpace(configgen.RedactText(fields[2])))
		case fields[0] == "fault" && len(fields) == 2:
			if i, err := strconv.Atoi(fields[1]); err == nil && i >= 0 && i < len(t.checks) {
				t.faults = append(t.faults, t.checks[i].subject)
			}
		}
	}
	out.Faults = t.faults
	return out
}
