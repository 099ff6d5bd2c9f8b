# Four clusters in three waves. Staging runs at any time, and production only at night.
# Keys that start with x- hold what the clusters have in common. See ../fleet.md.
service:
  users: /etc/migrator/users.yaml
  max_rolling: 2

x-cluster: &cluster
  broker_defaults:
    access: &ssh {kind: ssh, become: [sudo, -n]}
    properties: /etc/kafka/server.properties
    logs: &logs [/var/log/kafka/server.log, /var/log/kafka/controller.log]
    commands: &commands
      start: [systemctl, start, kafka]
      stop: [systemctl, stop, kafka]
      running: [systemctl, is-active, --quiet, kafka]
  controller_defaults:
    access: *ssh
    properties: /etc/kafka/server.properties
    logs: *logs
    log_dirs: [/var/lib/kafka/metadata]
    commands:
      <<: *commands
      format: [runuser, -u, kafka, --, /opt/kafka/bin/kafka-storage.sh, format, "--cluster-id={cluster_id}", "--release-version={metadata_version}", --config, "{properties}"]
      kill: [systemctl, kill, --signal=KILL, kafka]
      enable: [systemctl, enable, kafka]
      disable: [systemctl, disable, kafka]
  roll: {restart_time: 90s}
  soak: [{phase: dual-write, duration: 72h}]

x-production: &production
  <<: *cluster
  approvals: 2
  windows:
    zone: Europe/Berlin
    open: [{days: Mon-Thu, hours: 22:00-04:00}]
    overrun: wait

migrations:
  - <<: *cluster
    name: staging
    zookeeper: {connect: "zk1:2181,zk2:2181,zk3:2181/staging"}
    kafka: {version: 3.9.2, bootstrap: ["staging-b1:9092", "staging-b2:9092"]}
    brokers: [{id: 1-3, host: "staging-b[1:3]", rack: [a, b, c]}]
    controllers: [{id: 3001-3003, host: "staging-c[1:3]", rack: [a, b, c]}]
  - <<: *production
    name: logs
    after: [staging]
    zookeeper: {connect: "zk1:2181,zk2:2181,zk3:2181/logs"}
    kafka: {version: 3.9.2, bootstrap: ["logs-b1:9092", "logs-b2:9092"]}
    brokers: [{id: 1-24, host: "logs-b[1:24]", rack: [a, b, c]}]
    controllers: [{id: 3001-3003, host: "logs-c[1:3]", rack: [a, b, c]}]
  - <<: *production
    name: billing
    after: [logs]
    zookeeper: {connect: "zk1:2181,zk2:2181,zk3:2181/billing"}
    kafka: {version: 3.9.2, bootstrap: ["billing-b1:9092", "billing-b2:9092"]}
    brokers: [{id: 1-9, host: "billing-b[1:9]", rack: [a, b, c]}]
    controllers: [{id: 3001-3003, host: "billing-c[1:3]", rack: [a, b, c]}]
  - <<: *production
    name: payments
    after: [logs]
    zookeeper: {connect: "zk1:2181,zk2:2181,zk3:2181/payments"}
    kafka: {version: 3.9.2, bootstrap: ["payments-b1:9092", "payments-b2:9092"]}
    brokers: [{id: 1-60, host: "payments-b[1:60]", rack: [a, b, c]}]
    controllers: [{id: 3001-3003, host: "payments-c[1:3]", rack: [a, b, c]}]
