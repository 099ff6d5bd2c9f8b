package noderead

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/config"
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
	return firstPID(ctx, node, slices.Concat(inside, []string{"sh", "-c", findKafka, "sh", file}))
}

// NodePID is KafkaPID for a node. If the node has a container, the ID is valid inside it.
func NodePID(ctx context.Context, host remote.Node, n config.Node) (string, error) {
	inside, file := n.ContainerPrefix(), n.StartedWith()
	if inside != nil || n.Access.IsPod() || n.Access.Container() != "" {
		file = "" // a container has one Kafka, and may have another path for the file
	}
	return KafkaPID(ctx, host, inside, file)
}

// findLockHolder prints the ID of each process that has locked .lock in one of its arguments.
// /proc/locks names a file by the major and minor number of its device, and by its inode.
const findLockHolder = `for dir; do
  device=$(stat -L -c %d "$dir/.lock") && inode=$(stat -L -c %i "$dir/.lock") || continue
  file=$(printf '%02x:%02x:%s' $((device >> 8 & 4095)) $((device & 255 | device >> 12 & 1048320)) "$inode")
  sed -n "s/^[0-9]*: *POSIX .* WRITE *\([1-9][0-9]*\) $file .*/\1/p" /proc/locks
done 2>/dev/null; true`

// LockHolder is the ID of a process that has locked one of these log directories, as Kafka does
// until it has flushed its logs; empty if none has.
func LockHolder(ctx context.Context, node remote.Node, dirs []string) (string, error) {
	if len(dirs) == 0 {
		return "", nil
	}
	return firstPID(ctx, node, append([]string{"sh", "-c", findLockHolder, "sh"}, dirs...))
}

func firstPID(ctx context.Context, node remote.Node, argv []string) (string, error) {
	res, err := node.Run(ctx, argv)
	if err != nil {
		return "", err
	}
	pid, _, _ := strings.Cut(res.Output(), "\n")
	if _, err := strconv.Atoi(pid); err != nil {
		return "", nil
	}
	return pid, nil
}
