# Nodes that are containers on the service's host. See ../nodes.md.
# Exit code 9 distinguishes an unreachable Docker engine from a stopped container.
broker_defaults:
  access: {kind: local}
  properties: "/srv/kafka-{id}/server.properties"
  log_dirs: ["/srv/kafka-{id}/data"]                  # paths on the host, in the order of log.dirs
  logs: ["/srv/kafka-{id}/logs/server.log", "/srv/kafka-{id}/logs/controller.log"]
  commands:
    start: [docker, start, "kafka-{id}"]
    stop: [docker, stop, --time=300, "kafka-{id}"]
    running: [sh, -c, 'up=$(docker ps -q --filter "name=^kafka-$0$") || exit 9; test -n "$up"', "{id}"]

controller_defaults:                                  # create the containers first, with docker create
  access: {kind: local}
  properties: "/srv/kafka-{id}/controller.properties"
  log_dirs: ["/srv/kafka-{id}/metadata"]
  logs: ["/srv/kafka-{id}/logs/server.log", "/srv/kafka-{id}/logs/controller.log"]
  settings: [{key: log.dirs, value: /kafka/metadata}] # the same directory, inside the container
  commands:
    format: [docker, run, --rm, --network=none, --volumes-from, "kafka-{id}", "apache/kafka:3.9.2", /opt/kafka/bin/kafka-storage.sh, format, "--cluster-id={cluster_id}", "--release-version={metadata_version}", --config, /kafka/controller.properties]
    start: [docker, start, "kafka-{id}"]
    stop: [docker, stop, --time=300, "kafka-{id}"]
    running: [sh, -c, 'up=$(docker ps -q --filter "name=^kafka-$0$") || exit 9; test -n "$up"', "{id}"]
    kill: [docker, kill, "kafka-{id}"]
