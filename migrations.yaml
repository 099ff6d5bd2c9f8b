# An annotated migrations.yaml for one cluster of three brokers and three new controllers,
# all on this host. Optional keys are shown with their default, or commented out.
# `migrator init` generates this file from your cluster, `migrator validate` checks it, and
# docs/reference/configuration.md describes every key. --config also accepts a directory
# with one file for each cluster.
#
# - {id}, {host}, {rack}, {port} and {properties} are replaced for each node, in paths,
#   commands and settings. Inside [ ], quote any value that contains braces.
# - Commands are lists of arguments. They do not run in a shell.
# - Durations need a unit: 100ms, 15s, 10m, 72h.
# - Secrets are references: {env: NAME}, {file: /path} or {command: [argv]}.

# Users and roles (docs/authentication.md). Without this section, one MIGRATOR_TOKEN grants
# full access. Without a token, only root and the group migrator can use the service.
# service:
#   users: /etc/migrator/users.yaml    # - {name: ann, role: viewer | operator | approver, hash: ...}
#   url: https://migrator.example.com  # the dashboard URL, usually behind a reverse proxy
#   trusted_proxies: [10.0.4.7]        # reverse proxies on other hosts
#   login:                             # dashboard login with OpenID Connect
#     issuer: https://sso.example.com/realms/ops
#     client_id: migrator
#     client_secret: {env: LOGIN_SECRET}
#     name: email                      # the claim that identifies a user
#     claim: groups                    # the claim that determines roles
#     scopes: [groups]                 # if the provider returns groups only on request
#     roles: [{value: kafka-admins, role: approver}, {value: staff, role: viewer}]

migrations:                      # one entry per cluster
  - name: payments               # used in commands, and typed to confirm irreversible plans

    zookeeper:
      # The brokers' zookeeper.connect, with the chroot once at the end.
      connect: zk1:2181,zk2:2181,zk3:2181/kafka
      # Credentials, if ZooKeeper requires them (docs/secured.md):
      # client_properties: /etc/kafka/zookeeper-client.properties
      # tls: {ca: /etc/migrator/ca.pem}
      # sasl: {user: kafka, password: {env: ZK_PASSWORD}}
      # digest: {user: super, password: {env: ZK_PASSWORD}}
      # With `software`: how to stop ZooKeeper after it has had no clients for `quiet`.
      # retire: {quiet: 1h, access: {kind: ssh, become: [sudo, -n]}, stop: [systemctl, disable, --now, zookeeper]}

    kafka:
      version: 3.9.2             # the version at the start; preflight verifies it
      bootstrap: [b1:9092, b2:9092]
      # Credentials, if the brokers require them (docs/secured.md). Use the file that you
      # pass to Kafka's tools as --command-config:
      # client_properties: /etc/kafka/client.properties
      # Or set them here:
      # tls: {ca: /etc/migrator/ca.pem, cert: /etc/migrator/me.pem, key: /etc/migrator/me.key}
      # sasl: {mechanism: SCRAM-SHA-512, user: migrator, password: {env: KAFKA_PASSWORD}}

    quorum:
      mode: static               # or dynamic (KIP-853), which needs this in `format`: --initial-controllers={initial_controllers}
      listener: {name: CONTROLLER, protocol: PLAINTEXT, port: 9093}
      # client_properties, tls and sasl are also valid here, for the controller listener.

    broker_defaults:             # each broker can override any key
      access: {kind: local}      # or ssh, wrapper, manual (docs/nodes.md)
      # access: {kind: ssh, user: deploy, become: [sudo, -n], key_file: /etc/migrator/id_ed25519}
      # access: {kind: wrapper, argv: [docker, exec, -i, "kafka-{id}"]}
      # access: {kind: manual, files: /srv/by-hand}
      properties: /etc/kafka/broker-{id}.properties
      # The server logs: absolute paths, the word none, or one command that follows the log,
      # such as [journalctl, -u, "kafka@{id}", -o, cat, -f, -n, "0"].
      logs: ["/var/log/kafka/broker-{id}/server.log", "/var/log/kafka/broker-{id}/controller.log"]
      commands:
        start: [systemctl, start, "kafka@{id}"]                # may return early; harmless if already running
        stop: [systemctl, stop, "kafka@{id}"]                  # a clean shutdown
        running: [systemctl, is-active, --quiet, "kafka@{id}"] # exit code 0: running; 1 to 4: stopped; other: unknown
      # To upgrade to 3.9 first, or to 4.x afterward. Controllers need it too (docs/journey.md).
      # software:
      #   - {version: 4.4.0, install: [ln, -sfn, /opt/kafka-4.4.0, "/opt/kafka-{id}"], back: [ln, -sfn, /opt/kafka-3.9.2, "/opt/kafka-{id}"]}

    controller_defaults:
      access: {kind: local}
      properties: /etc/kafka/controller-{id}.properties
      logs: ["/var/log/kafka/controller-{id}/server.log", "/var/log/kafka/controller-{id}/controller.log"]
      log_dirs: ["/var/lib/kafka/metadata-{id}"]               # formatted by `format`, archived by a revert
      # user: kafka:kafka        # owner of its files; by default, the user of its unit or container
      settings:                  # additional properties for the generated file
        - {key: log.dirs, value: "/var/lib/kafka/metadata-{id}"}
      commands:
        # Only this command has {cluster_id} and {metadata_version}, which migrator reads
        # from the cluster, and {initial_controllers}.
        format: [kafka-storage.sh, format, "--cluster-id={cluster_id}", "--release-version={metadata_version}", --config, "{properties}"]
        start: [systemctl, start, "kafka-controller@{id}"]
        stop: [systemctl, stop, "kafka-controller@{id}"]
        running: [systemctl, is-active, --quiet, "kafka-controller@{id}"]
        kill: [systemctl, kill, --signal=KILL, "kafka-controller@{id}"]   # used only by the crash drill
        # Start at boot, and stop doing so after a revert. Both are optional if `start`
        # refers to a systemd unit or a Docker container.
        enable: [systemctl, enable, "kafka-controller@{id}"]
        disable: [systemctl, disable, "kafka-controller@{id}"]

    brokers:                     # one entry per broker, or a range with racks in round-robin order:
      # - {id: 1-60, host: "kafka[01:60].example.com", rack: [a, b, c]}
      - {id: 1, host: b1, rack: a}
      - {id: 2, host: b2, rack: b}
      - {id: 3, host: b3, rack: c}

    controllers:                 # three or five, with IDs that no broker has
      - {id: 3001, host: c1, port: 9093, rack: a}
      - {id: 3002, host: c2, port: 9093, rack: b}
      - {id: 3003, host: c3, port: 9093, rack: c}

    # A step needs good_polls consecutive successful polls, and is blocked after step_timeout
    # without progress. Observations older than max_fact_age count as unknown. The defaults of
    # these two limits grow with the cluster.
    gates: {good_polls: 3, poll_interval: 2s}

    # Your own gate, run on this host before each batch. Only exit code 0 allows the restart.
    #   gates: {command: [/usr/local/bin/may-restart, "{ids}"]}
    # Applications that hold the restarts and pause the soak if they stop. All others only warn.
    #   gates: {critical_groups: [billing, "orders-*"], critical_topics: [payments]}

    soak:                        # required healthy time; mandatory for dual-write
      - {phase: load, duration: 0s}
      - {phase: dual-write, duration: 72h}

    # tuned adds measures that protect clients and their records. documented performs only the
    # steps of Kafka's guide, and asks before repairs.
    procedure: tuned

    # Controller failovers, in load, dual-write or [load, dual-write]. Metadata writes must
    # resume within max_unavailable.
    drill: {phase: dual-write, kinds: [clean, crash], max_unavailable: 15s}

    # batch: node restarts one broker at a time. batch: rack restarts one rack, or max_nodes of
    # it (0 means all). first: node makes the first batch a single broker. batch: adaptive grows
    # and shrinks the batches with the load, up to max_nodes.
    roll: {batch: node, max_nodes: 0, first: node}

    # When upgrading from before 3.9: documented (four rolling restarts) or express (two).
    route: documented

    # migrator's own client. It measures client impact and verifies that no record is lost.
    canary: {topic: __migrator_canary, interval: 100ms, off: false}

    # The plans that need approval. finalize always does, even if it is not listed.
    approve: [initial, load, hybrid, dual-write, finalize]

    # How many users must approve an irreversible plan or a revert. 2 requires `service`.
    approvals: 1

    # Preflight warnings that you accept. The reason is recorded in the evidence. Blocking
    # findings cannot be waived.
    # waivers:
    #   - {code: MIG283, reason: scratch topics with one replica}

    # Commands that run on this host around each plan and each node's restart. They may
    # run more than once. thaw runs after EVERY plan, so it must not simply re-enable
    # configuration management: docs/examples/kafka-thaw waits for the last plan and
    # for a clean dry run (docs/configuration-management.md).
    # hooks:
    #   freeze: [/usr/local/bin/cm-disable]
    #   thaw: [/usr/local/bin/kafka-thaw, /usr/local/bin/cm-check, /usr/local/bin/cm-enable]
    #   before_node: [silence-alerts, "{host}"]
    #   after_node: [unsilence-alerts, "{host}"]

    # Notifications about outages, approvals, blocked plans and the end of the migration.
    # Test them with `migrator service notify test payments --config migrations.yaml`; see
    # docs/monitoring.md.
    # notify:
    #   page: https://migrator.example.org/
    #   receivers:
    #     - {name: pager, kind: webhook, url: "https://pager.example.org/in", secret: {env: PAGER_SECRET}}
    #     - {name: on-call, kind: pagerduty, routing_key: {env: PAGERDUTY_ROUTING_KEY}}
    #     - {name: ops, kind: slack, url: {file: /etc/migrator/slack-url}}
    #     - {name: night, kind: mail, server: "smtp.example.org:587", from: migrator@example.org, to: [ops@example.org], user: migrator, password: {env: SMTP_PASSWORD}}

    # Only for a staging cluster that `migrator rehearse --config` may migrate unattended:
    #   rehearsal: true
    # For production, to require a successful rehearsal before the plan hybrid:
    #   require_rehearsal: {within: 720h}
