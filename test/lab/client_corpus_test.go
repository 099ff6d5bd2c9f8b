package lab_test

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/txtar"
	"golang.org/x/text/encoding/unicode"

	"migrator/internal/config"
	"migrator/internal/rehearse/lab"
	"migrator/internal/remote/connect"
)

const (
	corpusDir      = "testdata/clients"
	strimziVersion = "0.15.0"
	connects       = "connects"
)

// TestClientCorpus_ConnectsWhereverJavaDoes runs each client configuration through Kafka's Java
// client and through migrator, against the same servers. testdata/clients/README.md has the format.
// It is not parallel, because the cases set environment variables.
func TestClientCorpus_ConnectsWhereverJavaDoes(t *testing.T) {
	nightly(t)
	cases := readClientCases(t)
	argv := javaClientCommand(t)
	servers := startCorpusServers(t)
	shared := startJavaClient(t, argv, t.TempDir())
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			c := c.install(t, dir, servers)
			java := shared
			if c.get("jvm") == "own" {
				java = startJavaClient(t, argv, dir)
			}
			servers.tokens.take()
			theirs := java.connect(t, dir, c.get("java"))
			theirRequest := servers.tokens.take()
			ours, warnings := connectAsMigrator(t, dir, c.get("yaml"))
			t.Logf("Java %s\nmigrator %s\nwarnings: %q", theirs, ours, warnings)

			checkOutcome(t, "Java", theirs, c.get("java"))
			checkOutcome(t, "migrator", ours, c.get("migrator"))
			checkWarnings(t, warnings, c.header["warns"])
			if ourRequest := servers.tokens.take(); theirs == connects && ours == connects && ourRequest != theirRequest {
				t.Errorf("migrator requested a token with %q, Java with %q", ourRequest, theirRequest)
			}
			if secret := corpusSecret.FindString(ours + fmt.Sprint(warnings)); secret != "" {
				t.Errorf("migrator reveals %q", secret)
			}
		})
	}
}

var corpusSecret = regexp.MustCompile(`\w+-secret|changeit`)

func checkOutcome(t *testing.T, client, got, want string) {
	t.Helper()
	verdict, cause, _ := strings.Cut(want, " ")
	if !strings.HasPrefix(got, verdict) || !strings.Contains(got, cause) {
		t.Errorf("%s: want %q", client, want)
	}
}

func checkWarnings(t *testing.T, got, want []string) {
	t.Helper()
	for _, fragment := range want {
		if !strings.Contains(strings.Join(got, "\n"), fragment) {
			t.Errorf("no warning has %q", fragment)
		}
	}
	if len(got) != len(want) {
		t.Errorf("%d warnings, want %d", len(got), len(want))
	}
}

type clientCase struct {
	name, text string
	header     map[string][]string
	files      []txtar.File
}

func (c clientCase) get(key string) string { return strings.Join(c.header[key], " ") }

func parseClientCase(name, text string) clientCase {
	archive := txtar.Parse([]byte(text))
	c := clientCase{name: name, text: text, header: map[string][]string{}, files: archive.Files}
	for line := range strings.Lines(string(archive.Comment)) {
		if key, value, _ := strings.Cut(strings.TrimSpace(line), ": "); key != "" && key[0] != '#' {
			c.header[key] = append(c.header[key], value)
		}
	}
	return c
}

func (c clientCase) validate() error {
	for key := range c.header {
		if !slices.Contains([]string{"java", "migrator", "limit", "warns", "yaml", "opts", "env", "jvm", "saved"}, key) {
			return fmt.Errorf("unknown key %q", key)
		}
	}
	for _, client := range []string{"java", "migrator"} {
		if c.get(client) != connects && !strings.HasPrefix(c.get(client), "fails ") {
			return fmt.Errorf("%s must either connect, or fail with a cause", client)
		}
	}
	if differs := c.get("java") == connects && c.get("migrator") != connects; differs != (c.get("limit") != "") {
		return errors.New("a case must declare a limit exactly if only Java connects")
	}
	return nil
}

func readClientCases(t *testing.T) (cases []clientCase) {
	t.Helper()
	paths, err := filepath.Glob(corpusDir + "/*.cases")
	if err != nil || len(paths) == 0 {
		t.Fatalf("no corpus: %v", err)
	}
	for _, path := range paths {
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, section := range strings.Split("\n"+string(data), "\n=== ")[1:] {
			name, text, _ := strings.Cut(section, "\n")
			c := parseClientCase(strings.TrimSuffix(filepath.Base(path), ".cases")+"/"+name, text)
			if err := c.validate(); err != nil {
				t.Fatalf("%s: %v", c.name, err)
			}
			cases = append(cases, c)
		}
	}
	return cases
}

// install writes the case's files, runs its setup and sets its environment. It returns the case without placeholders.
func (c clientCase) install(t *testing.T, dir string, s *corpusServers) clientCase {
	t.Helper()
	values := maps.Clone(s.values)
	values["DIR"] = dir
	c = parseClientCase(c.name, fillPlaceholders(t, c.text, values))
	krb5Conf := s.kdc.Conf
	for _, f := range c.files {
		path := filepath.Join(dir, f.Name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		write(t, path, saveAs(t, string(f.Data), c.get("saved")))
		if f.Name == "krb5.conf" {
			krb5Conf = path
		}
	}
	runScript(t, `. "$1/functions.sh"; cd "$2"; export STORES="$3" KRB5_CONFIG="$4" KRB5_KDC_PROFILE="$4"; [ ! -f setup.sh ] || . ./setup.sh`,
		corpusDir, dir, values["STORES"], s.kdc.Conf)
	t.Setenv("KAFKA_OPTS", "-Djava.security.krb5.conf="+krb5Conf+" "+c.get("opts"))
	for _, variable := range c.header["env"] {
		name, value, _ := strings.Cut(variable, "=")
		t.Setenv(name, value)
	}
	return c
}

var corpusPlaceholder = regexp.MustCompile(`<[A-Z][A-Z0-9_]*>`)

func fillPlaceholders(t *testing.T, text string, values map[string]string) string {
	return corpusPlaceholder.ReplaceAllStringFunc(text, func(name string) string {
		value, ok := values[strings.Trim(name, "<>")]
		if !ok {
			t.Fatalf("unknown placeholder %s", name)
		}
		return value
	})
}

// saveAs changes a text as editors do.
func saveAs(t *testing.T, text, ways string) string {
	for way := range strings.FieldsSeq(ways) {
		switch way {
		case "trailing-spaces":
			text = strings.ReplaceAll(text, "\n", " \t\n")
		case "crlf":
			text = strings.ReplaceAll(text, "\n", "\r\n")
		case "no-final-newline":
			text = strings.TrimRight(text, "\r\n")
		case "bom":
			text = "\ufeff" + text
		case "utf-16":
			text, _ = unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(text) // any UTF-8 encodes
		default:
			t.Fatalf("unknown way to save a file: %s", way)
		}
	}
	return text
}

// connectAsMigrator loads a migrations.yaml that names the client.properties, and lists the topics.
func connectAsMigrator(t *testing.T, dir, moreYAML string) (outcome string, warnings []string) {
	t.Helper()
	minimal, err := os.ReadFile("../../internal/config/testdata/minimal.good.yaml")
	if err != nil {
		t.Fatal(err)
	}
	keys := strings.TrimSuffix(fmt.Sprintf("client_properties: %q, %s", filepath.Join(dir, "client.properties"), moreYAML), ", ")
	file, err := config.Load(writeFile(t, strings.Replace(string(minimal), `bootstrap: ["127.0.0.1:9092"]`, keys, 1)))
	if err != nil {
		return "fails " + err.Error(), nil
	}
	for _, w := range file.Warnings {
		warnings = append(warnings, w.Message)
	}
	brokers, err := connect.Brokers(file.Migrations[0].Kafka)
	if err != nil {
		return "fails " + err.Error(), warnings
	}
	defer brokers.Close()
	switch metadata, err := brokers.Metadata(t.Context()); {
	case err != nil:
		return "fails " + err.Error(), warnings
	case len(metadata.Partitions) == 0:
		return "fails as another principal", warnings
	}
	return connects, warnings
}

// javaClientCommand downloads Strimzi's JARs if they are missing, and compiles Connect.java.
func javaClientCommand(t *testing.T) []string {
	t.Helper()
	kafka, classes := jarsFor(t, lab.Options{}).Home, t.TempDir()
	strimzi := filepath.Join(filepath.Dir(kafka), "strimzi-oauth-"+strimziVersion)
	runScript(t, `sh "$1/strimzi.sh" "$2" "$3"; javac -cp "$4/libs/*" -d "$5" "$1/Connect.java"`, corpusDir, strimziVersion, strimzi, kafka, classes)
	java := findJava(t)
	return []string{java, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "--add-exports=java.security.jgss/sun.security.krb5=ALL-UNNAMED",
		javaSecurityOption(t), "-cp", classes + ":" + kafka + "/libs/*:" + strimzi + "/*", "Connect"}
}

func javaSecurityOption(t *testing.T) string {
	t.Helper()
	path, err := filepath.Abs(corpusDir + "/java.security")
	if err != nil {
		t.Fatal(err)
	}
	return "-Djava.security.properties=" + path
}

type javaClient struct {
	in  io.Writer
	out *bufio.Scanner
}

func startJavaClient(t *testing.T, argv []string, dir string) javaClient {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), argv[0], argv[1:]...)
	cmd.Dir = dir
	in, inErr := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	if err := errors.Join(inErr, outErr, cmd.Start()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // killed by the test's context
	return javaClient{in, bufio.NewScanner(out)}
}

func (j javaClient) connect(t *testing.T, dir, expected string) string {
	t.Helper()
	timeout := slower * 2 * time.Second
	if strings.Contains(expected, "TimeoutException") {
		timeout = time.Second
	}
	fmt.Fprintln(j.in, timeout.Milliseconds(), filepath.Join(dir, "client.properties"), os.Getenv("KAFKA_OPTS"))
	for j.out.Scan() {
		if outcome, ok := strings.CutPrefix(j.out.Text(), "outcome "); ok {
			return outcome
		}
	}
	t.Fatal(cmp.Or(j.out.Err(), errors.New("the Java client has exited")))
	return ""
}
