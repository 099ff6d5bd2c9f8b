package noderead

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/remote"
)

func TestServerLog_HidesThePasswordsOfTheNodesFile(t *testing.T) {
	const password = "Tr0ub4dor-of-a-node"
	dir := t.TempDir()
	n := config.Node{Properties: dir + "/server.properties", Logs: config.Logs{Files: []string{dir + "/server.log"}}}
	line := time.Now().Format("[2006-01-02 15:04:05,000]") + " ERROR Exiting Kafka due to fatal exception near " + password
	exception := "org.apache.kafka.common.config.ConfigException: Invalid value " + password + " for configuration a.b"
	host, err := remote.Open(config.Access{Kind: config.Local})
	if err := errors.Join(err, os.WriteFile(n.Properties, []byte("ssl.key.password="+password), 0o600), os.WriteFile(n.Logs.Files[0], []byte(line+"\n"+exception+"\n"), 0o600)); err != nil {
		t.Fatal(err)
	}
	_, causeErr := FindCause(t.Context(), host, n, false) // it reads the properties file
	last, lastErr := Last(t.Context(), host, n.Logs.Files[0], 5)
	res, runErr := host.Run(t.Context(), []string{"echo", password})
	parsed, feedErr := remote.Feed(t.Context(), host, []string{"cat"}, []byte(password))
	if err := errors.Join(causeErr, lastErr, runErr, feedErr); err != nil || parsed != password {
		t.Errorf("the output to parse is %q: %v", parsed, err)
	}
	event, _ := Parse([]byte(line))
	for _, shown := range []any{last, event.Text, lastWords(exception), res.Stdout} {
		if text := fmt.Sprint(shown); strings.Contains(text, password) || !strings.Contains(text, "[redacted]") {
			t.Error(text)
		}
	}
}
