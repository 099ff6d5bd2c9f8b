package config

// Key is what the manual says of one key. Every key that a file can have needs one:
// a test walks the raw types.
type Key struct {
	Path    string // below what its section is about; [] stands for each entry of a list
	Form    string // one of the forms that docs/reference/configuration.md explains, or the words it takes
	Default string // a value in backticks, or words; needed: it has none and must be there
	Meaning string
	Example string // its value, as YAML
}

// KeySection is keys that stand together.
type KeySection struct {
	Title string
	Intro string
	Keys  []Key
}

const needed = "required"

// KeySections explain every key of migrations.yaml and of the users' file, in the
// order of these files. Keys that several places have, such as tls, are explained once.
func KeySections() []KeySection {
	return []KeySection{
		{"Top-level keys", "", []Key{
			{"service", "keys", "", "Service settings: users, roles and login.", ""},
			{"migrations", "list", needed, "One entry for each cluster.", ""},
		}},
		{"`service`: authentication and roles", "Without this section, a single `MIGRATOR_TOKEN` grants full access. If no token is set either, the service listens only on the loopback interface and requires no authentication.", []Key{
			{"service.users", "path", "", "The file that lists users with their roles and tokens. See [The users file](#the-users-file).", "/etc/migrator/users.yaml"},
			{"service.url", "address", "", "The URL at which users reach the dashboard, usually through a reverse proxy. It may have a path prefix. `service.login` requires it.", "https://migrator.example.com"},
			{"service.trusted_proxies", "list", "", "IP addresses or CIDR ranges of reverse proxies that may report the client's address in `X-Forwarded-For`. A proxy on the service's host is trusted when `service.url` is not a loopback URL.", "[10.0.4.7, 10.0.5.0/24]"},
			{"service.login", "keys", "", "Enables dashboard login with OpenID Connect. Register `URL/login/callback` as the redirect URI at the provider.", ""},
			{"service.login.issuer", "address", needed, "The provider's issuer URL, with `https`. A trailing slash may be present or missing.", "https://sso.example.com/realms/ops"},
			{"service.login.client_id", "text", needed, "The client ID of this service at the provider.", "migrator"},
			{"service.login.client_secret", "secret", "a public client", "The client secret for `client_id`.", "{env: LOGIN_SECRET}"},
			{"service.login.name", "text", "`email`", "The claim that identifies a user in the journal.", "preferred_username"},
			{"service.login.claim", "text", "`groups`", "The claim that determines roles, from the ID token or the userinfo endpoint. Use dots for a nested claim.", "realm_access.roles"},
			{"service.login.scopes", "list", "", "Scopes to request in addition to `openid`, `profile` and `email`. Okta and Dex return groups only on request.", "[groups]"},
			{"service.login.roles", "list", needed, "Maps claim values to roles. A user with none of the values is denied access.", ""},
			{"service.login.roles[].value", "text", needed, "A value of the claim.", "kafka-admins"},
			{"service.login.roles[].role", "`viewer`, `operator`, `approver`", needed, "The role for users with that value. If several values match, the most privileged role applies.", "approver"},
		}},
		{"`migrations[]`: the cluster", "", []Key{
			{"name", "text", needed, "The name of this migration. It is used in commands and on the dashboard, and you type it to confirm irreversible plans. Up to 63 letters, digits, dots, dashes and underscores.", "payments"},
			{"zookeeper", "keys", "", "The ZooKeeper ensemble. Omit it for a cluster that already runs on KRaft. Such an entry is used only by [`migrator quorum`](../quorum.md), can have any number of controllers, and needs no `brokers`, `logs`, `log_dirs`, `format` or `kill`.", ""},
			{"zookeeper.connect", "text", needed, "The same value as the brokers' `zookeeper.connect`. Write the chroot once, at the end.", "zk1:2181,zk2:2181,zk3:2181/kafka"},
			{"zookeeper.client_properties", "path", "", "The file that Kafka's tools use to connect to ZooKeeper (`--zk-tls-config-file`), as an alternative to `tls`. Its keys start with `zookeeper.ssl.`", ""},
			{"zookeeper.tls", "keys", "no TLS", "TLS for migrator's connection to ZooKeeper. See [`tls`](#tls).", "{ca: /etc/migrator/ca.pem}"},
			{"zookeeper.sasl", "keys", "no authentication", "The SASL credentials of migrator. See [`sasl`](#sasl).", "{user: kafka, password: {env: ZOOKEEPER_PASSWORD}}"},
			{"zookeeper.digest", "keys", "no authentication", "Credentials for ZooKeeper's digest scheme. See [`digest`](#digest).", "{user: super, password: {env: ZOOKEEPER_PASSWORD}}"},
			{"zookeeper.retire", "keys", "", "How the plan `retire` [decommissions ZooKeeper](../decommission.md).", ""},
			{"zookeeper.retire.quiet", "time", "`1h`", "How long ZooKeeper must have had no client other than the service. Sessions are listed every `gates.poll_interval`, so a shorter session can be missed. A service restart resets the timer. Use `24h` if nightly jobs may use ZooKeeper.", "24h"},
			{"zookeeper.retire.access", "keys", "", "How to access each server in `zookeeper.connect`. See [`access`](#access). Required if `stop` is set.", "{kind: ssh, become: [sudo, -n]}"},
			{"zookeeper.retire.stop", "argv", "an operator stops the servers", "Stops a server permanently. It must be safe to run twice. Placeholders: `{host}`, `{port}`, and `{id}`, the server's position in `zookeeper.connect`, starting at 1.", "[systemctl, disable, --now, zookeeper]"},
			{"kafka", "keys", needed, "The Kafka version, and how migrator connects to the brokers.", ""},
			{"kafka.version", "text", needed, "The version that the brokers run at the start, as major.minor.patch. Preflight verifies it. Do not change it when migrator installs `software`.", "3.9.2"},
			{"kafka.bootstrap", "list of `host:port`", needed, "Two or more brokers for the initial connection, on a listener that migrator may use.", `["b1:9092", "b2:9092"]`},
			{"kafka.client_properties", "path", "", "The file that Kafka's tools use to connect (`--command-config`), as an alternative to `tls` and `sasl`. If those keys are also set, they take precedence. `bootstrap` defaults to the file's `bootstrap.servers`.", ""},
			{"kafka.tls", "keys", "no TLS", "TLS for migrator's connections to the brokers. See [`tls`](#tls).", "{ca: /etc/migrator/ca.pem}"},
			{"kafka.sasl", "keys", "no authentication", "The SASL credentials of migrator. See [`sasl`](#sasl).", "{mechanism: SCRAM-SHA-512, user: migrator, password: {env: KAFKA_PASSWORD}}"},
			{"quorum", "keys", "", "The KRaft controller quorum to create.", ""},
			{"quorum.mode", "`static`, `dynamic`", "`static`", "The quorum type. `dynamic` is a KIP-853 quorum and requires `--initial-controllers={initial_controllers}` in `commands.format`.", "dynamic"},
			{"quorum.listener", "keys", "", "The controller listener.", ""},
			{"quorum.listener.name", "text", "`CONTROLLER`", "The listener name in `listeners` and `controller.listener.names`. It must differ from all broker listener names.", "CONTROLLER"},
			{"quorum.listener.protocol", "`PLAINTEXT`, `SSL`, `SASL_PLAINTEXT`, `SASL_SSL`", "`PLAINTEXT`", "The security protocol of the listener.", "PLAINTEXT"},
			{"quorum.listener.port", "number", "`9093`", "The default port for controllers that do not set `port`.", "9093"},
			{"quorum.client_properties", "path", "", "A client properties file for the controllers, as an alternative to `tls` and `sasl`.", ""},
			{"quorum.tls", "keys", "same as `kafka.tls`", "TLS for migrator's connections to the controllers. See [`tls`](#tls).", ""},
			{"quorum.sasl", "keys", "no authentication", "The SASL credentials of migrator for the controllers. SCRAM is not possible. See [`sasl`](#sasl). Required if the controller listener uses SASL.", ""},
		}},
		{"`brokers` and `controllers`", "One entry can describe many nodes: `{id: 1-60, host: \"kafka[01:60].example.com\", rack: [a, b, c]}`. An entry can also override any key of [`broker_defaults`](#broker_defaults-and-controller_defaults).", []Key{
			{"brokers", "list", needed, "Every broker of the cluster.", ""},
			{"brokers[].id", "number, range", needed, "The broker's `broker.id` or `node.id`. The IDs of a range are paired with the hosts in order.", "1"},
			{"brokers[].host", "host, range", needed, "The hostname or address at which other nodes reach the broker. `{id}` is replaced with its ID.", "b1.example.com"},
			{"brokers[].rack", "text, list", "", "The broker's rack. Required with `roll.batch: rack`. A list is assigned to the nodes of a range in round-robin order.", "a"},
			{"brokers[].port", "none", "", "Not valid for brokers, whose listeners are read from their registration.", ""},
			{"controllers", "list", needed, "The three or five controllers to create. For `migrator quorum`, list the intended voters, including combined broker and controller nodes.", ""},
			{"controllers[].id", "number, range", needed, "The controller's `node.id`. It must differ from all broker IDs.", "3001"},
			{"controllers[].host", "host, range", needed, "The hostname or address that the controller advertises to brokers and other controllers.", "c1.example.com"},
			{"controllers[].port", "number", "the port of `quorum.listener`", "The port of the controller listener.", "9093"},
			{"controllers[].rack", "text", "", "The controller's rack or site, used by `migrator quorum plan` and for `{rack}` in paths and commands.", "a"},
		}},
		{"`broker_defaults` and `controller_defaults`", "Values that all brokers, or all controllers, share. A node can override each key.", []Key{
			{"broker_defaults", "keys", "", "Defaults for all brokers.", ""},
			{"controller_defaults", "keys", "", "Defaults for all controllers.", ""},
			{"broker_defaults.access", "keys", needed, "How migrator accesses the node's host. See [`access`](#access).", ""},
			{"broker_defaults.properties", "path", needed, "The path of the node's properties file on its host. For a controller, migrator creates this file.", "/etc/kafka/server.properties"},
			{"broker_defaults.logs", "list of paths, argv, `none`", needed, "The node's server logs (`server.log` and `controller.log`), or one command that follows the log from its end, or `none`.", `["/var/log/kafka/server.log", "/var/log/kafka/controller.log"]`},
			{"broker_defaults.log_dirs", "list of paths", "brokers: from their properties file", "Required for controllers: the directories that `format` writes to and a revert archives. For brokers: the host paths of `log.dirs`, needed only if they differ from the paths inside a container.", `["/var/lib/kafka/metadata"]`},
			{"broker_defaults.user", "`user`, `user:group`", "the user of the unit or container in `start`", "The user that the node runs as. It becomes the owner of the files and directories that migrator creates.", "kafka:kafka"},
			{"broker_defaults.jaas_file", "path", "from the running process, `start` or the unit", "The JAAS file that the node's JVM uses. Preflight reads its principals. Set it for controllers that do not run yet, if preflight cannot find it.", "/etc/kafka/jaas.conf"},
			{"broker_defaults.settings", "list", "", "Additional Kafka properties for the files that migrator writes. They override the values in the node's file. A node's own list overrides this one key by key; `[]` clears it.", ""},
			{"broker_defaults.settings[].key", "text", needed, "A Kafka property.", "log.dirs"},
			{"broker_defaults.settings[].value", "text or secret", needed, "The property's value. For a secret, you can specify where it is stored instead.", "/var/lib/kafka/metadata"},
			{"broker_defaults.commands", "keys", needed, "The commands that start and stop the node. See [`commands`](#commands).", ""},
			{"broker_defaults.software", "list", "", "The Kafka versions to install during an [upgrade](../journey.md): a 3.9.x version, a version from 4.1 on, or both. They must be the same for all nodes. Controllers whose hosts already have 3.9 need no entry for it.", ""},
			{"broker_defaults.software[].version", "text", needed, "The version, as major.minor.patch. The node must run this version after its restart.", "4.4.0"},
			{"broker_defaults.software[].install", "argv", needed, "Installs the version while the node is stopped, for example by switching a symlink, a package or an image tag. It must be safe to run twice and must not start the node. If it replaces the properties file, migrator restores the file.", "[ln, -sfn, /opt/kafka_2.13-4.4.0, /opt/kafka]"},
			{"broker_defaults.software[].back", "argv", needed, "Reinstalls the previous version for a revert. Controllers do not need it for 3.9.", "[ln, -sfn, /opt/kafka_2.13-3.9.2, /opt/kafka]"},
			{"broker_defaults.software[].present", "argv", "derived from `install` if it uses `ln`, `apt-get`, `dpkg`, `dnf`, `yum`, `rpm` or `docker tag`", "A read-only check that exits with code 0 if `install` would find the version. It runs on every node during preflight and before a plan stops its first node.", "[test, -d, /opt/kafka_2.13-4.4.0]"},
			{"broker_defaults.software[].installed", "argv", "the JAR names, if `install` uses `ln`", "Prints the installed version. It runs after `install` or `back`, and the step fails if it prints a different version.", "[/opt/kafka/bin/kafka-topics.sh, --version]"},
			{"broker_defaults.software[].verify", "`true`, `false`", "enabled", "`false` turns off the [start check](../journey.md#the-start-check) and the check after `install`. Use it if `install` also changes the node's Java or its options.", "false"},
		}},
		{"`access`", "How migrator accesses a node's host to run commands and to read and write files. Set it in `broker_defaults`, in `controller_defaults`, or for a single node.", []Key{
			{"access.kind", "`local`, `ssh`, `wrapper`, `manual`", needed, "`local`: on the service's host. `ssh`: over SSH. `wrapper`: through a command such as `docker exec`. `manual`: an operator performs every action.", "ssh"},
			{"access.address", "host, `host:port`", "the node's `host`", "`ssh`: the SSH address, if it differs from the address that Kafka advertises.", "admin-{id}.example.com"},
			{"access.user", "text", "from ssh_config, or the service's user", "`ssh`: the user to log in as.", "kafka"},
			{"access.port", "number", "from ssh_config, or 22", "`ssh`: the SSH port.", "22"},
			{"access.key_file", "path", "the SSH agent and `IdentityFile` from ssh_config", "`ssh`: the private key.", "/etc/migrator/id_ed25519"},
			{"access.passphrase", "secret", "", "`ssh`: the passphrase of `key_file`.", "{file: /etc/migrator/passphrase}"},
			{"access.known_hosts", "path", "from ssh_config, or `~/.ssh/known_hosts`", "`ssh`: the file with the trusted host keys.", "/etc/migrator/known_hosts"},
			{"access.config", "path", "`.ssh/config` of the service's user", "`ssh`: the ssh_config to read.", "/etc/migrator/ssh_config"},
			{"access.jump", "`user@host:port`", "`ProxyJump` from ssh_config", "`ssh`: a jump host, or several separated by commas. The user and port are optional.", "ops@bastion"},
			{"access.become", "argv", "", "`ssh`: a prefix for every command and file access.", "[sudo, -n]"},
			{"access.max_connections", "number", "`2`", "`ssh`: the maximum number of concurrent connections to one host, up to 64.", "2"},
			{"access.argv", "argv", "", "`wrapper` (required): the prefix for every command. It must pass standard input through and must not allocate a terminal.", `[docker, exec, -i, "kafka-{id}"]`},
			{"access.files", "path", "", "`manual` (required): the directory on the service's host into which an operator copies the nodes' files.", "/srv/by-hand"},
		}},
		{"`commands`", "Each command is an argument list and runs on the node's host through `access`. With `access: {kind: manual}`, all commands are optional.", []Key{
			{"commands.start", "argv", needed, "Starts the node. It may return before the node is ready, and it must be harmless if the node is already running.", `[systemctl, start, kafka]`},
			{"commands.stop", "argv", needed, "Stops the node cleanly.", `[systemctl, stop, kafka]`},
			{"commands.running", "argv", needed, "Exits with code 0 while the node's process exists, and with a code from 1 to 4 otherwise. Any other code means that the state is unknown.", `[systemctl, is-active, --quiet, kafka]`},
			{"commands.format", "argv", "", "Required for controllers: formats their log directories. Only this command has the placeholders `{cluster_id}`, `{metadata_version}` and `{initial_controllers}`.", `[kafka-storage.sh, format, "--cluster-id={cluster_id}", "--release-version={metadata_version}", --config, "{properties}"]`},
			{"commands.kill", "argv", "", "Required for controllers if `drill.kinds` includes `crash`: kills the process immediately.", `[systemctl, kill, --signal=KILL, kafka-controller]`},
			{"commands.enable", "argv", "derived from the unit or container in `start`", "Controllers: makes the node start at boot.", `[systemctl, enable, kafka-controller]`},
			{"commands.disable", "argv", "derived from the unit or container in `start`", "Controllers: prevents the node from starting at boot after a revert.", `[systemctl, disable, kafka-controller]`},
		}},
		{"Timeouts and safety limits", "", []Key{
			{"gates", "keys", "", "How gates are evaluated.", ""},
			{"gates.good_polls", "number", "`3`", "The number of consecutive successful polls that a step needs.", "5"},
			{"gates.poll_interval", "time", "`2s`", "The interval between polls.", "5s"},
			{"gates.step_timeout", "time", "`10m`", "A step that makes no progress for this long is blocked. Clusters with thousands of topics need a higher value.", "30m"},
			{"gates.max_fact_age", "time", "`15s`", "Observations older than this count as unknown.", "30s"},
			{"gates.command", "argv", "", "A command on the service's host that runs before each batch is restarted, with the node IDs as `{ids}`. Exit code 0 allows the restart, 1 blocks it, and any other code counts as unknown and also blocks it.", `[/usr/local/bin/may-restart, "{ids}"]`},
			{"soak", "list", "none in `load`, `72h` in `dual-write`", "How long the cluster must be healthy in a phase before the next plan is offered.", ""},
			{"soak[].phase", "`load`, `dual-write`", needed, "The phase.", "dual-write"},
			{"soak[].duration", "time", needed, "The required time. It must be greater than 0 for `dual-write`.", "72h"},
			{"soak[].policy", "`tolerant`, `strict`", "`tolerant`", "What a broker restart, a controller election, an offline partition or a canary stall does: `tolerant` pauses the clock, and `strict` resets it.", "strict"},
			{"drill", "keys", "", "The controller failover drills during the `dual-write` soak.", ""},
			{"drill.phase", "`dual-write`", "`dual-write`", "The phase. `dual-write` is the only valid value.", "dual-write"},
			{"drill.kinds", "list of `clean`, `crash`", "`[clean, crash]`", "`clean` stops the active controller, and `crash` kills it.", "[clean]"},
			{"drill.max_unavailable", "time", "`15s`", "Metadata writes must resume within this time.", "30s"},
			{"roll", "keys", "", "How many brokers a rolling restart stops at once.", ""},
			{"roll.batch", "`node`, `rack`", "`node`", "One broker at a time, or one rack at a time.", "rack"},
			{"roll.max_nodes", "number", "`0`", "With `rack`: the maximum batch size. 0 means the whole rack.", "3"},
			{"roll.first", "`node`, `rack`", "`node`", "With `rack`: whether the first batch is a single broker.", "rack"},
			{"route", "`documented`, `express`", "`documented`", "With `software`: `documented` uses separate rolling restarts for 3.9 and for its protocol version. `express` installs 3.9 during the rolling restart into migration mode.", "express"},
			{"upgrade", "keys", "", "The plan `upgrade`, which installs Kafka 4.x.", ""},
			{"upgrade.watch_clients", "time", "`15m`", "How long the brokers must have served no [request that 4.x rejects](../journey.md#find-clients-that-4x-drops) before the first node is stopped. Use `24h` to include nightly jobs, or `0s` to skip the watch.", "24h"},
			{"canary", "keys", "", "The canary, a built-in client whose records and metadata writes measure the impact on clients.", ""},
			{"canary.topic", "text", "`__migrator_canary`", "The topic that the canary creates.", "__migrator_canary"},
			{"canary.interval", "time", "`100ms`", "The interval between records. If it is not set, the canary writes less often while the migration is idle.", "1s"},
			{"canary.off", "`true`, `false`", "`false`", "Disables the canary. migrator then cannot verify that no record is lost.", "true"},
		}},
		{"Approvals, waivers and hooks", "", []Key{
			{"approve", "list of phases", "`[initial, load, hybrid, dual-write, finalize]`", "The phases whose plans need approval. `software` follows `initial`. `protocol`, `finalize` and all later plans always need approval.", "[initial, finalize]"},
			{"approvals", "`1`, `2`", "`1`", "The number of users who must approve an irreversible plan or a revert. `2` requires `service.users` or `service.login`.", "1"},
			{"waivers", "list", "", "Preflight warnings that you have reviewed and accepted. Blocking findings cannot be waived.", ""},
			{"waivers[].code", "text", needed, "The warning's [code](codes.md).", "MIG283"},
			{"waivers[].reason", "text", needed, "Why the warning is accepted. The reason is recorded in the evidence.", "scratch topics with one replica"},
			{"hooks", "keys", "", "Commands that run on the service's host to coordinate with other tools. They must be safe to run more than once. They receive the environment variables `MIGRATOR_MIGRATION`, `MIGRATOR_PLAN`, `MIGRATOR_REVERT` and `MIGRATOR_LAST_PLAN`.", ""},
			{"hooks.freeze", "argv", "", "Runs before the first action of a plan, for example to pause configuration management. Requires `thaw`.", "[/usr/local/bin/freeze]"},
			{"hooks.thaw", "argv", "", "Runs after every plan, including reverts and drills. Re-enable configuration management only if `MIGRATOR_LAST_PLAN` is `true` and its templates are current.", "[/usr/local/bin/kafka-thaw, /usr/local/bin/cm-check, /usr/local/bin/cm-enable]"},
			{"hooks.before_node", "argv", "", "Runs before a node is stopped or its file is written. Placeholders: `{id}`, `{host}` and `{rack}`.", `[/usr/local/bin/silence, "{host}"]`},
			{"hooks.after_node", "argv", "", "Runs when the node is back and all gates after its step pass. It has the same placeholders as `before_node`.", `[/usr/local/bin/unsilence, "{host}"]`},
			{"rehearsal", "`true`, `false`", "`false`", "Allows `migrator rehearse --config` to migrate this cluster and approve every plan automatically. Never set it for production.", "true"},
			{"require_rehearsal", "keys", "", "Blocks the plan `hybrid` until a successful rehearsal on a staging cluster is registered.", ""},
			{"require_rehearsal.within", "time", needed, "The maximum age of that rehearsal.", "720h"},
		}},
		{"`notify`: notifications", "Test the receivers with `migrator notify test NAME --config migrations.yaml`.", []Key{
			{"notify", "keys", "", "Notifications about outages, approvals, blocked plans and the end of the migration.", ""},
			{"notify.page", "address", "the value of service.url", "Base URL of the dashboard. Each notification links to the page of its cluster.", "https://migrator.example.com/"},
			{"notify.receivers", "list", "", "The destinations of notifications.", ""},
			{"notify.receivers[].name", "text", needed, "The receiver's name in logs and metrics.", "pager"},
			{"notify.receivers[].kind", "`webhook`, `slack`, `mail`, `pagerduty`", needed, "The receiver type.", "webhook"},
			{"notify.receivers[].tls", "keys", "", "The CA to trust if the receiver's certificate comes from a private CA. See [`tls`](#tls).", ""},
			{"notify.receivers[].url", "address or secret", "", "`webhook`, `slack` (required): the URL to post to. A Slack URL must be specified as a secret. `pagerduty`: the Events API v2 endpoint; the default is the US service region.", "https://pager.example.com/in"},
			{"notify.receivers[].secret", "secret", "", "`webhook`: the key that signs each message.", "{env: PAGER_SECRET}"},
			{"notify.receivers[].routing_key", "secret", "", "`pagerduty`: the integration key of an Events API v2 integration; required.", "{env: PAGERDUTY_ROUTING_KEY}"},
			{"notify.receivers[].server", "`host:port`", "", "`mail` (required): the SMTP server.", "smtp.example.com:587"},
			{"notify.receivers[].security", "`starttls`, `tls`, `none`", "`starttls`", "`mail`: `tls` is implicit TLS (port 465). `none` is for a relay that requires no password.", "tls"},
			{"notify.receivers[].from", "mail address", "", "`mail` (required): the sender address.", "migrator@example.com"},
			{"notify.receivers[].to", "list of mail addresses", "", "`mail` (required): the recipient addresses.", "[ops@example.com]"},
			{"notify.receivers[].user", "text", "no authentication", "`mail`: the SMTP user.", "migrator"},
			{"notify.receivers[].password", "secret", "", "`mail`: the SMTP password.", "{env: SMTP_PASSWORD}"},
		}},
		{"`tls`", "TLS for migrator's own connections, under `zookeeper`, `kafka`, `quorum` or a `notify` receiver. The files are on the service's host and are reloaded automatically when they change. `tls: {}` trusts the system CAs.", []Key{
			{"tls.ca", "path", "the system CAs", "A PEM file with the trusted CAs.", "/etc/migrator/ca.pem"},
			{"tls.cert", "path", "", "A PEM file with migrator's client certificate and its chain. Requires `key`.", "/etc/migrator/migrator.pem"},
			{"tls.key", "path", "", "A PEM file with the certificate's private key.", "/etc/migrator/migrator.key"},
			{"tls.key_password", "secret", "", "The password of the private key, in `key` or in a JKS keystore.", "{env: KEY_PASSWORD}"},
			{"tls.truststore", "path", "", "A JKS or PKCS12 truststore, as an alternative to `ca`.", "/etc/migrator/truststore.jks"},
			{"tls.truststore_password", "secret", "", "The store's password.", "{env: TRUSTSTORE_PASSWORD}"},
			{"tls.keystore", "path", "", "A JKS or PKCS12 keystore, as an alternative to `cert` and `key`.", "/etc/migrator/keystore.p12"},
			{"tls.keystore_password", "secret", "", "The store's password.", "{env: KEYSTORE_PASSWORD}"},
			{"tls.server_name", "host", "the hostname of the connection", "The name that the server's certificate must have.", "kafka.example.com"},
			{"tls.host_check", "`true`, `false`", "`true`", "`false` disables hostname verification, like an empty `ssl.endpoint.identification.algorithm` in Kafka.", "false"},
		}},
		{"`sasl`", "The SASL credentials of migrator, under `zookeeper`, `kafka` or `quorum`.", []Key{
			{"sasl.mechanism", "`PLAIN`, `SCRAM-SHA-256`, `SCRAM-SHA-512`, `GSSAPI`, `OAUTHBEARER`, `DIGEST-MD5`", "for ZooKeeper, `DIGEST-MD5`, or `GSSAPI` with `keytab`; otherwise required", "ZooKeeper supports `DIGEST-MD5` and `GSSAPI`. Kafka supports all but `DIGEST-MD5`.", "SCRAM-SHA-512"},
			{"sasl.user", "text", "required with a password", "The user name.", "migrator"},
			{"sasl.password", "secret", "required with a user", "The password.", "{env: KAFKA_PASSWORD}"},
			{"sasl.principal", "text", "required with `GSSAPI`", "The [Kerberos](../kerberos.md) principal, such as `migrator@EXAMPLE.COM`.", ""},
			{"sasl.keytab", "path", "required with `GSSAPI`", "The principal's keytab. It is read again when it changes.", ""},
			{"sasl.service", "text", "kafka, or zookeeper for ZooKeeper", "The first part of the servers' principals, as in `sasl.kerberos.service.name`.", ""},
			{"sasl.service_host", "text", "each server's name, or else its canonical name in DNS", "The second part of the servers' principals, if all servers share one.", ""},
			{"sasl.kdc", "list of host[:port]", "from `krb5_conf`, or else from DNS", "The KDCs of the principal's realm.", ""},
			{"sasl.krb5_conf", "path", "$KRB5_CONFIG, or else /etc/krb5.conf", "The Kerberos configuration. migrator uses its default realm, KDCs and domain mappings, and follows its includes.", ""},
			{"sasl.token", "secret", "", "A ready [OAuth](../oauth.md) token, as an alternative to `token_url`. A file is read at each login, and a command runs at most once a minute.", ""},
			{"sasl.token_url", "URL", "", "The token endpoint for the client credentials grant.", ""},
			{"sasl.token_ca", "path", "the system trust store", "The CA certificates of the token endpoint, as PEM.", ""},
			{"sasl.client_id", "text", "required with `token_url`", "The OAuth client ID.", ""},
			{"sasl.client_secret", "secret", "required with `token_url`", "The OAuth client secret.", ""},
			{"sasl.scope", "text", "", "The scopes to request, separated by spaces.", ""},
			{"sasl.extensions", "list of KEY=VALUE", "", "SASL extensions to send with the token.", ""},
		}},
		{"`digest`", "Credentials for ZooKeeper's digest scheme, under `zookeeper`.", []Key{
			{"digest.user", "text", needed, "The user name.", "super"},
			{"digest.password", "secret", needed, "The password.", "{file: /run/secrets/zookeeper}"},
		}},
		{usersFile, "The file in `service.users` is a list with one entry for each user. `migrator token NAME --role ROLE` prints an entry.", []Key{
			{"[].name", "text", needed, "The user's name in the journal.", "ann"},
			{"[].role", "`viewer`, `operator`, `approver`", needed, "`viewer` has read-only access. `operator` can run every command except approving `finalize` or a revert. `approver` can run every command.", "approver"},
			{"[].hash", "bcrypt", needed, "The hash of the user's token.", "$2a$10$..."},
		}},
	}
}

const usersFile = "The users file"

// ProcessKeys explain the environment of the process: Path is a variable.
func ProcessKeys() []Key {
	return []Key{
		{"MIGRATOR_LISTEN", "`host:port`", "`127.0.0.1:8420`", "`--listen`: the address that the service listens on. Any address other than loopback requires authentication.", "0.0.0.0:8420"},
		{"MIGRATOR_DATA", "path", "", "`--data`: the data directory, which holds the journal and saved files.", "/var/lib/migrator"},
		{"MIGRATOR_LOG_LEVEL", "`debug`, `info`, `warn`, `error`", "`info`", "`--log-level`: the service's log level.", "debug"},
		{"MIGRATOR_SERVER", "address", "`http://127.0.0.1:8420`", "`--server`: the URL of the service that commands connect to.", "https://migrator.example.com"},
		{"MIGRATOR_TOKEN", "text", "", "The token that the service requires and that commands send. There is no flag for it, because command-line arguments are visible to all users of a host.", "..."},
	}
}
