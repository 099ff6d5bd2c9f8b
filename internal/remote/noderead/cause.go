package noderead

import (
	"regexp"
	"strings"
	"time"

	"migrator/internal/config/secrets"
	"migrator/internal/kafka/facts"
)

const (
	// recentWindow is how old a line of a running process may be. Kafka repeats these errors every few seconds.
	recentWindow = time.Minute
	// exitWindow is how long before the last line of a stopped process its fatal error may be. A shutdown can hang for minutes.
	exitWindow = 6 * time.Minute
)

// causeRule recognizes one reason why a controller does not start or follow. Only the text
// that the pattern matches is ever shown, so a pattern must not match free text.
type causeRule struct {
	kind            string
	fatal           bool // it ends the process
	pattern         *regexp.Regexp
	summary, remedy string
}

const configKey = `(?:listeners|(?:advertised|authorizer|broker|controller|inter|listener|log|metadata|node|num|process|sasl|socket|ssl|zookeeper)(?:\.[a-z]+){1,8})`

// causeRules are ordered by precedence: a specific cause comes before the errors that wrap it.
var causeRules = []causeRule{
	{"out-of-memory", true, regexp.MustCompile(`java\.lang\.OutOfMemoryError(: (Java heap space|Metaspace|GC overhead limit exceeded))?|Could not reserve enough space|insufficient memory for the Java Runtime`),
		"the JVM ran out of memory", "Check the host's free memory and raise the heap size (KAFKA_HEAP_OPTS)."},
	{"disk-full", true, regexp.MustCompile(`No space left on device|Disk quota exceeded`),
		"its disk is full", "Free space or inodes. Do not delete anything in __cluster_metadata-0."},
	{"disk-error", true, regexp.MustCompile(`Read-only file system|Input/output error`),
		"its disk is failing or read-only", "Check the kernel log and the mount."},
	{"open-files", true, regexp.MustCompile(`Too many open files`),
		"it reached its limit of open files", "Raise the limit (LimitNOFILE in a systemd unit)."},
	{"port-in-use", true, regexp.MustCompile(`Address already in use`),
		"its port is in use", "Find the process that holds the port with `ss -ltnp`, and stop that process."},
	{"bind-address", true, regexp.MustCompile(`Cannot assign requested address|Socket server failed to bind`),
		"it cannot bind to its listener address", "Check that the host in `listeners` is an address of this host."},
	{"directory-lock", true, regexp.MustCompile(`Failed to acquire lock on file \.lock`),
		"another process has locked its log directory", "Stop the other Kafka process. Do not delete the .lock file."},
	{"permissions", true, regexp.MustCompile(`java\.nio\.file\.AccessDeniedException|Permission denied`),
		"it is denied access to a file", "Give the user that runs Kafka access to its log directories and key stores."},
	{"cluster-id", true, regexp.MustCompile(`Invalid cluster\.id in|InconsistentClusterIdException`),
		"its log directories have different cluster IDs", "Check which volumes are mounted. Do not edit meta.properties."},
	{"node-id", true, regexp.MustCompile(`Stored node id \d{1,10} doesn't match previous node id \d{1,10}`),
		"node.id does not match meta.properties", "Check node.id and which volume is mounted."},
	{"not-formatted", true, regexp.MustCompile("No readable meta\\.properties files found|No `?meta\\.properties`? found"),
		"its log directory has no meta.properties", "Check that the volume is mounted. Do not format it yourself."},
	{"voter-list", true, regexp.MustCompile(`Configured voter set: \[[\d, ]{0,200}\] is different from the voter set read from the state file|must be included in the set of voters`),
		"controller.quorum.voters does not match the quorum", "Restore the previous list."},
	{"unsupported-version", true, regexp.MustCompile(`Can't (load|replay) metadata\.version|No MetadataVersion with (feature|metadata version|feature level)|Tried to apply FeatureLevelRecord|UnsupportedClassVersionError|Unknown metadata id \d{1,5}`),
		"its Kafka or Java version is too old for this cluster", "Install the versions that the other controllers run."},
	{"truncation", true, regexp.MustCompile(`Attempt to truncate to offset \d{1,19}, which is below the current high watermark \d{1,19}|Non-monotonic update of high watermark`),
		"the leader asked it to truncate committed metadata records", "Copy its metadata directory now, because it may be the last copy of those records. Compare the logs with `migrator quorum inspect`."},
	{"corrupt-log", true, regexp.MustCompile(`Unable to apply \w{1,60} record|Error loading metadata log record|CorruptRecordException|CorruptSnapshotException|Error while reading the Quorum status`),
		"it cannot load its metadata log", "Compare the logs with `migrator quorum inspect`."},
	{"key-store", true, regexp.MustCompile(`Failed to load (SSL|PEM SSL) keystore|Modification time of key store could not be obtained|UnrecoverableKeyException|Invalid PEM \w{1,10} configs`),
		"it cannot load its TLS key store or trust store", "Check the ssl.* paths and passwords."},
	{"jaas", true, regexp.MustCompile(`Could not find a '[\w.]{0,40}KafkaServer'|javax\.security\.auth\.login\.LoginException`),
		"its SASL login fails", "Check the JAAS configuration of the controller listener."},
	{"invalid-config", true, regexp.MustCompile(`for configuration ` + configKey + `|Missing required configuration .?` + configKey + `.?|requirement failed: (The )?` + configKey),
		"its configuration is invalid", "Correct the property that the line names."},
	{"invalid-config", true, regexp.MustCompile(`config\.ConfigException|requirement failed|Error creating broker listeners|No security protocol defined for listener`),
		"its configuration is invalid", "Correct the property that the line names."},
	{"fatal", true, regexp.MustCompile(`Exiting Kafka due to fatal exception|Encountered fatal fault`),
		"it exited with a fatal error", "Read the exception at that line."},

	{"cluster-id", false, regexp.MustCompile(`INCONSISTENT_CLUSTER_ID`),
		"it and another controller have different cluster IDs", "Compare cluster.id in the meta.properties of all controllers, and check the addresses of the voters. Do not edit meta.properties."},
	{"tls", false, regexp.MustCompile(`failed authentication due to: SSL handshake failed`),
		"its TLS handshake with another controller fails", "Check the expiry dates and host names of the certificates, and the trust stores."},
	{"sasl", false, regexp.MustCompile(`failed authentication due to`),
		"another controller rejects its SASL login", "Check sasl.mechanism.controller.protocol and the credentials of the controller listener."},
	{"authorization", false, regexp.MustCompile(`error CLUSTER_AUTHORIZATION_FAILED`),
		"another controller does not authorize it", "Add its principal to super.users on all controllers."},
	{"voter-list", false, regexp.MustCompile(`error (INCONSISTENT_VOTER_SET|INVALID_VOTER_KEY)`),
		"it and another controller disagree about the voters", "Compare the voter IDs, addresses and directory IDs of all controllers."},
	{"unsupported-version", false, regexp.MustCompile(`error UNSUPPORTED_VERSION`),
		"its Kafka version is incompatible with another controller", "Install the version that the other controllers run."},
	{"dns", false, regexp.MustCompile(`java\.net\.UnknownHostException`),
		"it cannot resolve the host name of another controller", "Correct DNS or the advertised address of that controller."},
}

var (
	// processStart is the first line of every Kafka process.
	processStart = regexp.MustCompile(`Registered .?kafka:type=kafka\.Log4jController.? MBean`)
	// errorLevel is in the first line of an entry that reports a failure, in any layout.
	errorLevel = regexp.MustCompile(`\b(WARN|ERROR|FATAL)\b`)
)

// ServerLog is the end of a controller's server log.
type ServerLog struct {
	Source  string
	Text    string
	Running bool
	// Idle is how long ago the last line was written.
	Idle time.Duration
}

// Cause returns the logged error that explains the current state of the process, or nil if there is
// none. For a stopped process, this is the error that ended its last run. For a running process, it
// is an error from the last minute.
func (l ServerLog) Cause() *facts.Cause {
	type hit struct {
		at    time.Time
		quote string
	}
	hits := map[int]hit{}            // the latest, by rule
	var last, beforeLast map[int]hit // of the two runs before the current one
	var now time.Time                // of the entry that the line belongs to
	failure := true                  // the JVM prints its own errors without a level
	for raw := range strings.Lines(l.Text) {
		line := clean([]byte(strings.TrimRight(raw, "\r\n")))
		if at, _, how := split(line); how != bare {
			failure = errorLevel.MatchString(line)
			if !at.IsZero() {
				now = at
			}
		}
		if processStart.MatchString(line) {
			beforeLast, last, hits = last, hits, map[int]hit{}
		} else if strings.Contains(line, "] Kafka Server started") {
			beforeLast, last, hits = nil, nil, map[int]hit{}
		}
		// An INFO entry can quote anything, such as a config value or a client ID.
		if !failure && !strings.HasPrefix(line, "Exception in thread") && !strings.HasPrefix(line, "java.lang.OutOfMemoryError") {
			continue
		}
		for i, r := range causeRules {
			if quote := r.pattern.FindString(line); quote != "" {
				hits[i] = hit{now, quote}
			}
		}
	}
	// A process that is restarted in a loop has not failed yet in its current run.
	if l.Running && len(hits) == 0 {
		for i, h := range last {
			if _, repeated := beforeLast[i]; repeated && causeRules[i].fatal && causeRules[i].kind != "fatal" {
				hits[i] = h
			}
		}
	}
	for i, r := range causeRules {
		h, found := hits[i]
		var age time.Duration
		if !h.at.IsZero() {
			age = now.Sub(h.at)
		} else if !now.IsZero() {
			continue // its entry began before the part that was read
		}
		if !found || l.Running && age+l.Idle > recentWindow || !l.Running && (!r.fatal || age > exitWindow) {
			continue
		}
		cause := &facts.Cause{Kind: r.kind, Summary: r.summary, Remedy: r.remedy, Quote: secrets.Redact(h.quote), Source: l.Source}
		if !h.at.IsZero() {
			cause.Time = h.at.Format(time.DateTime)
		}
		return cause
	}
	return nil
}
