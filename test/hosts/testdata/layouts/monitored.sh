# Two brokers with the JMX exporter, Jolokia and remote JMX.
unpack /opt/kafka
cat >/etc/exporter.yml <<'END'
lowercaseOutputName: true
whitelistObjectNames: ["kafka.controller:*", "kafka.server:type=SessionExpireListener,*", "kafka.server:type=ZooKeeperClientMetrics,*"]
rules:
  - {pattern: 'kafka.(\w+)<type=\w+, name=(\w+)><>(Value|Count)', name: kafka_$1_$2, type: GAUGE}
END
for i in 1 2; do
	broker /etc/kafka/server-$i.properties /var/lib/kafka/data-$i $i $((9091 + i))
done
unit kafka@ kafka@1 kafka@2 <<'END'
Environment=JMX_PORT=999%i LOG_DIR=/var/log/kafka/%i KAFKA_HEAP_OPTS=-Xmx256m
Environment="KAFKA_OPTS=-javaagent:/agents/jmx_prometheus_javaagent.jar=707%i:/etc/exporter.yml -javaagent:/agents/jolokia-jvm.jar=port=877%i,discoveryEnabled=false"
ExecStart=/opt/kafka/bin/kafka-server-start.sh /etc/kafka/server-%i.properties
SuccessExitStatus=143
TimeoutStopSec=300
END
