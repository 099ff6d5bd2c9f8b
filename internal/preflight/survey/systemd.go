package survey

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
	"time"

	"migrator/internal/base/sanitize"
	"migrator/internal/preflight/findings"
)

// unitProperties are asked for in one command. What is empty is answered as empty,
// but for ExecStart and ExecStop, which then have no line.
var unitProperties = []string{"LoadState", "UnitFileState", "WantedBy", "RequiredBy", "User", "Group", "Environment",
	"Restart", "SuccessExitStatus", "RestartPreventExitStatus", "TimeoutStopUSec", "KillMode", "ExecStart", "ExecStop"}

func showUnit(unit string) []string {
	out := []string{"show"}
	for _, p := range unitProperties {
		out = append(out, "-p", p)
	}
	return append(out, "--", unit)
}

// unitOf reads the lines of systemctl show. Environment may hold secrets: only the
// heap and the JAAS file are taken from it.
func unitOf(text string) (managed, error) {
	var out managed
	var u findings.Unit
	limited := false
	for line := range strings.Lines(text) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		word := sanitize.Line(value)
		switch key {
		case "LoadState":
			u.Load = word
		case "UnitFileState":
			u.File = word
		case "WantedBy", "RequiredBy":
			u.WantedBy = append(u.WantedBy, strings.Fields(word)...)
		case "User":
			u.User = word
		case "Group":
			u.Group = word
		case "Restart":
			u.Restart = word
		case "KillMode":
			u.KillMode = word
		case "SuccessExitStatus":
			u.Clean = strings.Fields(word)
		case "RestartPreventExitStatus":
			u.Final = strings.Fields(word)
		case "ExecStart":
			if argv := execArgv.FindStringSubmatch(value); argv != nil {
				u.Reads = sanitize.Line(fileIn(argv[1]))
			}
		case "ExecStop":
			if argv := execArgv.FindStringSubmatch(value); argv != nil && len(u.Stops) < maxStopCommands {
				u.Stops = append(u.Stops, argv[1])
			}
		case "Environment":
			out.jaasFile = jaasFileIn(value)
			if bytes, ok := heapOf(value); ok {
				out.heapBytes = &bytes
			}
		case "TimeoutStopUSec":
			out.stopLimit, limited = stopLimit(value)
		}
	}
	if u.Load == "" || !limited {
		return managed{}, errors.New("systemctl show answers without LoadState or TimeoutStopUSec")
	}
	out.Unit = &u
	return out, nil
}

// fileIn is the one properties file that a command names, log4j's apart.
func fileIn(command string) string {
	var found []string
	for _, word := range strings.Fields(command) {
		if strings.HasPrefix(word, "/") && strings.HasSuffix(word, ".properties") && !strings.Contains(word, "log4j") {
			found = append(found, word)
		}
	}
	if len(found) != 1 {
		return ""
	}
	return found[0]
}

// maxStopCommands is how many lines of ExecStop are looked at.
const maxStopCommands = 10

// execArgv finds the command in { path=/a ; argv[]=/a -b ; ignore_errors=no ; ... }.
var execArgv = regexp.MustCompile(`argv\[\]=(.+?) ; ignore_errors=`)

// stopLimit reads 1min 30s as milliseconds; infinity is no limit.
func stopLimit(value string) (ms *int64, ok bool) {
	if value == "infinity" {
		return nil, true
	}
	d, err := span(value)
	if err != nil || value == "" {
		return nil, false
	}
	n := d.Milliseconds()
	return &n, true
}

// span reads systemd's way to write a time.
func span(text string) (time.Duration, error) {
	text = strings.NewReplacer("min", "m", " ", "").Replace(text)
	var total time.Duration
	if days, rest, ok := strings.Cut(text, "d"); ok {
		n, err := strconv.Atoi(days)
		if err != nil {
			return 0, err
		}
		total, text = time.Duration(n)*24*time.Hour, rest
	}
	if text == "" {
		return total, nil
	}
	d, err := time.ParseDuration(text)
	return total + d, err
}
