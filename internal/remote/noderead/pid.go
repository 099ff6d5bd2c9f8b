package noderead

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/remote"
)

// findKafka prints the ID of each JVM that runs Kafka with the properties file $1, under any
// of its names, or with any file if $1 is empty. A container's process has more namespace
// levels than this shell, and may use the same path for another file.
const findKafka = `levels() { sed -n 's/^NSpid://p' "$1/status" | wc -w; }
for p in /proc/[0-9]*; do
  read -r name <"$p/comm" && [ "$name" = java ] || continue
  file=$(tr '\000' '\n' <"$p/cmdline" | sed -n '/^[^-].*\..*Kafka$/{n;p;q;}')
  case $file in "") continue ;; /*) ;; *) file=$p/cwd/$file ;; esac
  [ -z "$1" ] || [ "$file" = "$1" ] || [ "$file" -ef "$1" ] || continue
  [ "$(levels "$p")" = "$(levels /proc/$$)" ] && echo "${p#/proc/}"
done 2>/dev/null; true`

// KafkaPID is the ID of the process that runs Kafka with a properties file; empty if none is
// visible. inside precedes the command if the process is in a container.
func KafkaPID(ctx context.Context, node remote.Node, inside []string, file string) (string, error) {
	res, err := node.Run(ctx, slices.Concat(inside, []string{"sh", "-c", findKafka, "sh", file}))
	if err != nil {
		return "", err
	}
	pid, _, _ := strings.Cut(res.Output(), "\n")
	if _, err := strconv.Atoi(pid); err != nil {
		return "", nil
	}
	return pid, nil
}
