package survey

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/sanitize"
	"migrator/internal/config/secrets"
	"migrator/internal/preflight/findings"
	"migrator/internal/remote/noderead"
)

// validationTimeout limits one validation. A JVM starts within seconds, but takes longer on a busy
// host.
const validationTimeout = 90 * time.Second

// validateScript validates a properties file with the Kafka installation of process $1. It uses
// none of the broker's JVM options, so it loads no agent, opens no JMX port and writes no log. Its
// input is one line each for the java binary, the class path and the class data archive, followed
// by the file. oom_score_adj makes the OOM killer choose this JVM before the broker. cat creates a
// pipe that is owned by the user who opens it.
const validateScript = `{
  IFS= read -r java; IFS= read -r classpath; IFS= read -r archive
  unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS CLASSPATH
  echo 1000 >/proc/self/oom_score_adj
  case $java in /*) ;; *) own=$(readlink "/proc/$1/exe") && [ -x "$own" ] && java=$own ;; esac
  cd "/proc/$1/cwd" || cd /
  set -- "$java" ${archive:+"-XX:SharedArchiveFile=$archive"} -Xmx96m -Xshare:auto -XX:+IgnoreUnrecognizedVMOptions -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData \
    -Dlog4j.defaultInitOverride=true -Dkafka.logs.dir=/dev/null -cp "$classpath" kafka.tools.StorageTool info --config /dev/stdin
  command -v timeout && set -- timeout 60 "$@"
} >/dev/null 2>&1
echo reads
cat | "$@" 2>&1
echo "exit $?"`

// validator validates properties files with the Kafka installation of a running node.
type validator struct {
	looker
	series     string   // a class path with a wildcard does not show the Kafka version
	execPrefix []string // the command prefix, if the node runs in a container
	process    findings.Process
	borrowed   bool // used for a node on another host, which may have classes and hostnames that this one lacks
}

// validate returns the reason why Kafka rejects a file, or "" if Kafka accepts it. An error means
// that the validation gave no result, not that the file is invalid.
func (k validator) validate(ctx context.Context, file []byte) (rejection string, err error) {
	ctx, cancel := context.WithTimeout(ctx, validationTimeout)
	defer cancel()
	head := []string{k.process.Java, k.process.ClassPath, k.process.Archive}
	if strings.Contains(strings.Join(head, ""), "\n") {
		return "", errors.New("its class path contains a line break")
	}
	prefixes, err := noderead.AsProcessUser(ctx, k.machine, k.execPrefix, k.process.PID)
	if err != nil {
		return "", err
	}
	input := slices.Concat([]byte(strings.Join(head, "\n")+"\n"), file)
	output, ran, err := noderead.RunAs(ctx, k.machine, k.execPrefix, prefixes, []string{validateScript, "sh", k.process.PID}, "reads", input)
	if err != nil {
		return "", err
	}
	if !ran {
		return "", errors.New("cannot run commands as the user of its process with runuser, su or sudo")
	}
	rejection, err = parseValidation(output)
	dependsOnHost := strings.Contains(rejection, "could not be found") || strings.Contains(rejection, "invalid addresses")
	if k.borrowed && dependsOnHost {
		return "", errors.New(rejection)
	}
	return rejection, err
}

// rejectionExceptions are the exceptions that Kafka throws for an invalid file.
var rejectionExceptions = []string{"ConfigException", "InvalidConfigurationException", "IllegalArgumentException", "NumberFormatException"}

// parseValidation distinguishes a rejected file from other failures. The exit code is not enough,
// because the tool also fails for unformatted log directories.
func parseValidation(text string) (rejection string, err error) {
	_, thrown, failed := strings.Cut("\n"+text, "\nException in thread \"main\" ")
	if !failed {
		for _, clean := range []string{"Found log director", "Found problem", "No directories specified"} {
			if strings.Contains(text, clean) {
				return "", nil
			}
		}
		if strings.HasSuffix(text, "exit 124\n") {
			return "", errors.New("kafka-storage.sh took longer than a minute")
		}
		return "", fmt.Errorf("kafka-storage.sh printed %q", sanitize.Line(secrets.Redact(strings.TrimSpace(text))))
	}
	exception, trace, _ := strings.Cut(thrown, "\n\tat ")
	class, message, _ := strings.Cut(exception, ": ")
	if !slices.Contains(rejectionExceptions, strings.TrimPrefix(path.Ext(class), ".")) || !strings.Contains(trace, "KafkaConfig.<init>") {
		return "", fmt.Errorf("kafka-storage.sh failed: %q", sanitize.Line(secrets.Redact(exception)))
	}
	return sanitize.Line(secrets.Redact(strings.TrimPrefix(message, "requirement failed: "))), nil
}
