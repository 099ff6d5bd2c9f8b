# The cluster of compose.yaml. See ../../containers.md.
migrations:
  - name: payments
    zookeeper: {connect: "zookeeper:2181/kafka"}
    kafka: {version: 3.9.2, bootstrap: ["kafka-1:9092", "kafka-2:9092"]}
    drill: {max_unavailable: 30s}                                # brokers wait up to 25 s for a killed container
    broker_defaults:
      access: {kind: local}
      properties: "/srv/kafka/kafka-{id}/server.properties"      # a copy of the generated file
      log_dirs: ["/srv/kafka/kafka-{id}/data"]                   # paths on the host
      deliver: {compose: /srv/kafka/compose.yaml, service: "kafka-{id}", prefix: KAFKA_}
    controller_defaults:
      access: {kind: local}
      properties: "/srv/kafka/kafka-{id}/controller.properties"
      log_dirs: ["/srv/kafka/kafka-{id}/metadata"]
      user: "1000:1000"                                          # the image's user
      deliver: {compose: /srv/kafka/compose.yaml, service: "kafka-{id}", prefix: KAFKA_}
      settings:
        - {key: log.dirs, value: /kafka/metadata}                # inside the container
        - {key: listeners, value: "CONTROLLER://{host}:{port}"}
      commands:
        format: [docker, compose, -f, /srv/kafka/compose.yaml, run, --rm, --no-deps, --user=0, --entrypoint=kafka-storage, "kafka-{id}",
                 format, "--cluster-id={cluster_id}", "--release-version={metadata_version}", --config, /kafka/controller.properties]
    brokers:
      - {id: 1-3, host: "kafka-{id}"}
    controllers:
      - {id: 3001-3003, host: "kafka-{id}"}
