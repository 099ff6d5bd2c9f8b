#!/bin/sh
# Runs one rehearsal on a staging cluster, for a CI job. The exit code is that of
# `migrator rehearse`: 0 passed; 1 failed or interrupted; 2 invalid configuration;
# 3 blocked by a gate or a failed step.
#
#   REHEARSAL_CONFIG  migrations.yaml, with rehearsal: true            (staging.yaml)
#   REHEARSAL_NAME    the name of the migration                        (staging)
#   REHEARSAL_OUT     the job's artifacts: junit.xml, rehearsal.json,
#                     evidence/ and service.log                        (rehearsal)
#   REHEARSAL_DATA    the journal and file contents. Never publish it: it can contain
#                     secrets. If it persists between jobs, the next job resumes a
#                     blocked or canceled rehearsal, and starts a new one after a
#                     finished rehearsal                               (rehearsal-data)
#
# Arguments are passed to `migrator rehearse`. With --then-revert, the staging cluster
# ends in ZooKeeper mode and does not need to be rebuilt.
set -eu

config=${REHEARSAL_CONFIG:-staging.yaml}
name=${REHEARSAL_NAME:-staging}
out=${REHEARSAL_OUT:-rehearsal}
data=${REHEARSAL_DATA:-rehearsal-data}

command -v migrator >/dev/null || { echo "migrator is not on the PATH of this runner" >&2; exit 2; }
migrator validate --config "$config"

# On SIGTERM, migrator starts the nodes of the current batch before it exits. If the
# runner kills it first, they stay down: run the job again immediately to start them.
migrator rehearse --config "$config" --name "$name" --out "$out" --data "$data" --junit "$out/junit.xml" "$@" &
child=$!
trap 'kill -TERM "$child" 2>/dev/null || true' TERM INT HUP
code=0
wait "$child" || code=$?
while kill -0 "$child" 2>/dev/null; do # a signal ended the wait, not the rehearsal
  code=0
  wait "$child" || code=$?
done
exit "$code"
