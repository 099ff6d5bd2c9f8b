#!/bin/sh
# Runs one rehearsal on a staging cluster, for a CI job on Linux. The exit code is that of
# `migrator rehearse`: 0 passed; 1 failed or interrupted; 2 invalid configuration;
# 3 blocked by a gate or a failed step.
#
#   exec rehearse.sh ARGUMENT...  passes the arguments to `migrator rehearse`. With
#                                 --then-revert, the cluster ends in ZooKeeper mode
#   rehearse.sh --wait            waits until a canceled rehearsal has stopped
#
#   REHEARSAL_CONFIG  migrations.yaml, with rehearsal: true            (staging.yaml)
#   REHEARSAL_NAME    the name of the migration                        (staging)
#   REHEARSAL_OUT     the job's artifacts: junit.xml, rehearsal.json,
#                     evidence/ and service.log                        (rehearsal)
#   REHEARSAL_DATA    the journal, from which the next job resumes a blocked or canceled
#                     rehearsal. Never publish it: it can contain secrets
#                                      (~/.local/state/migrator-rehearsal/NAME/data)
#
# After one SIGTERM, migrator starts the nodes that it has stopped, which can take minutes.
# CI runners kill a canceled job sooner, signal it repeatedly, or signal only its shell.
# migrator therefore runs outside the job, under a supervisor that sends that one signal.
set -eu

config=${REHEARSAL_CONFIG:-staging.yaml}
name=${REHEARSAL_NAME:-staging}
out=${REHEARSAL_OUT:-rehearsal}
state=${XDG_STATE_HOME:-$HOME/.local/state}/migrator-rehearsal/$name
data=${REHEARSAL_DATA:-$state/data}

# running PID [PARENT]: the process has not exited, and PARENT is still its parent.
running() {
  { read -r stat <"/proc/$1/stat"; } 2>/dev/null || return 1
  case ${stat##*) } in
  [!Z]" ${2:+$2 }"*) return 0 ;;
  *) return 1 ;;
  esac
}

if [ "${1:-}" = --supervise ]; then
  job=$2 parent=$3
  shift 3
  # A node that migrator starts on this host must not inherit the lock.
  migrator rehearse --config "$config" --name "$name" --out "$out" --data "$data" --junit "$out/junit.xml" "$@" 9>&- &
  child=$!
  while running "$child"; do
    if [ -e "$state/canceled" ] || ! running "$job" "$parent"; then
      kill -TERM "$child" || true
      break
    fi
    sleep 1
  done
  code=0
  wait "$child" || code=$?
  echo "$code" >"$state/exit"
  exit
fi

for program in migrator flock setsid; do
  command -v "$program" >/dev/null || { echo "$program is not on the PATH of this runner" >&2; exit 2; }
done
(umask 077 && mkdir -p "$state") || exit 2
exec 9>"$state/lock"
if ! flock -n 9; then
  echo "waiting for the running rehearsal of $name to stop; its output is in $state/log"
  flock 9
  tail -n 20 "$state/log" || true
fi
[ "${1:-}" != --wait ] || exit 0

migrator validate --config "$config" 9>&-
rm -f "$state/canceled" "$state/exit"
: >"$state/log"
trap ': >"$state/canceled"' HUP INT TERM
supervisor=$(
  # GitHub and Jenkins find the processes of a job by these variables.
  unset RUNNER_TRACKING_ID JENKINS_SERVER_COOKIE JENKINS_NODE_COOKIE
  setsid sh "$0" --supervise "$$" "$PPID" "$@" </dev/null >>"$state/log" 2>&1 &
  echo "$!"
)
{
  while running "$supervisor"; do
    cat || true # a cancellation may signal these commands too
    sleep 1 || true
  done
  cat
} <"$state/log"
[ -s "$state/exit" ] || { echo "the rehearsal was killed, and a node may be down: run the job again to start it" >&2; exit 1; }
exit "$(cat "$state/exit")"
