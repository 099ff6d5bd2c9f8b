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
	"migrator/internal/configgen"
	"migrator/internal/preflight/findings"
	"migrator/internal/remote"
	"migrator/internal/remote/noderead"
)

// readLimit bounds one reading: a JVM starts within seconds, on a busy host in some more.
const readLimit = 90 * time.Second

// readFile has the Kafka of the process $1 read a properties file, without a trace of
// the broker's own options: no agent, no port for JMX, no log. Its input is the java, the
// class path and the archive of classes, a line each, then the file. Where memory is short the kernel is to end
// this JVM and not the broker. cat makes a pipe that belongs to the user who opens it.
const readFile = `{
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

// kafka is a running broker's or controller's software, which can read files.
type kafka struct {
	looker
	inside  []string // before each command, where it runs in a container of the machine
	process findings.Process
	lent    bool // to a node on another machine, which may have classes and names of hosts that this one lacks
}

// reads says why Kafka refuses a file; empty: it takes it. Where Kafka gives no
// answer that is an error, and no fault of the file.
func (k kafka) reads(ctx context.Context, file []byte) (refusal string, err error) {
	ctx, cancel := context.WithTimeout(ctx, readLimit)
	defer cancel()
	head := []string{k.process.Java, k.process.ClassPath, k.process.Archive}
	if strings.Contains(strings.Join(head, ""), "\n") {
		return "", errors.New("its class path contains a line break")
	}
	ways, err := noderead.AsProcessUser(ctx, k.machine, k.inside, k.process.PID)
	if err != nil {
		return "", err
	}
	input := slices.Concat([]byte(strings.Join(head, "\n")+"\n"), file)
	for _, way := range ways {
		text, err := remote.Feed(ctx, k.machine, slices.Concat(k.inside, way, []string{"sh", "-c", readFile, "sh", k.process.PID}), input)
		var absent *remote.NotStartedError
		if err != nil && !(errors.As(err, &absent) && absent.NoProgram()) {
			return "", err
		}
		if _, answer, began := strings.Cut("\n"+text, "\nreads\n"); began {
			if refusal, err = answerOf(answer); k.lent && (strings.Contains(refusal, "could not be found") || strings.Contains(refusal, "invalid addresses")) {
				return "", errors.New(refusal)
			}
			return refusal, err
		}
	}
	return "", errors.New("cannot run commands as the user of its process with runuser, su or sudo")
}

// refusals are the exceptions with which Kafka turns a file down.
var refusals = []string{"ConfigException", "InvalidConfigurationException", "IllegalArgumentException", "NumberFormatException"}

// answerOf tells a refusal from all else that may go wrong. The exit code does not:
// the tool also fails at folders that are not formatted yet.
func answerOf(text string) (refusal string, err error) {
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
		return "", fmt.Errorf("kafka-storage.sh printed %q", sanitize.Line(configgen.RedactText(strings.TrimSpace(text))))
	}
	sentence, trace, _ := strings.Cut(thrown, "\n\tat ")
	class, message, _ := strings.Cut(sentence, ": ")
	if !slices.Contains(refusals, strings.TrimPrefix(path.Ext(class), ".")) || !strings.Contains(trace, "KafkaConfig.<init>") {
		return "", fmt.Errorf("kafka-storage.sh failed: %q", sanitize.Line(configgen.RedactText(sentence)))
	}
	return sanitize.Line(configgen.RedactText(strings.TrimPrefix(message, "requirement failed: "))), nil
}
