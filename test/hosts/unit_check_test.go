package hosts_test

import "migrator/internal/preflight"

// namesFaultyUnits breaks a controller's unit in one way at a time, and then repairs it.
func (m *hostCluster) namesFaultyUnits() {
	m.t.Helper()
	const dropIn = "/etc/systemd/system/kafka-controller.service.d/fault.conf"
	m.put("z2", "/etc/default/controller", "# from a Java 8 host\nJDK_JAVA_OPTIONS=\"-XX:+UseGCLogFileRotation\"\n")
	m.on("z2", "mkdir -p $(dirname "+dropIn+")", "install -m 600 /dev/null /etc/kafka/root_only.conf")
	for lines, named := range map[string]string{
		"EnvironmentFile=/etc/default/controller":                                                   "UseGCLogFileRotation",
		"EnvironmentFile=/etc/default/missing":                                                      "default/missing",
		"Environment=JAVA_TOOL_OPTIONS=-javaagent:/opt/exporter.jar=7071":                           "exporter.jar",
		"Environment=JAVA_TOOL_OPTIONS=-Djava.security.auth.login.config=/etc/kafka/root_only.conf": "root_only.conf",
		"ExecStart=\nExecStart=/usr/bin/java ${HEAP} kafka.Kafka /etc/kafka/controller.properties":  "HEAP",
	} {
		m.put("z2", dropIn, "[Service]\n"+lines+"\n")
		m.on("z2", "systemctl daemon-reload")
		m.expectFindings(config, map[string]preflight.Item{"MIG459": {Where: "3002", Seen: named}})
	}
	m.on("z2", "rm "+dropIn, "systemctl daemon-reload")
}
