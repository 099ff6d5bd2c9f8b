# One broker with the JMX exporter as a sidecar, and with Jolokia from an init container. The test
# creates the ConfigMaps that have the JARs.
apiVersion: v1
kind: Service
metadata: {name: kafka-broker-headless}
spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: kafka}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka-broker}
spec:
  serviceName: kafka-broker-headless
  selector:
    matchLabels: {app: kafka}
  template:
    metadata:
      labels: {app: kafka}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "5556"}
    spec:
      securityContext: {runAsUser: 1000, fsGroup: 1000}
      initContainers:
        - name: install-agent
          image: kafka:1
          command: [cp, /source/jolokia-jvm.jar, /agents]
          volumeMounts: [{name: jolokia, mountPath: /source}, {name: agents, mountPath: /agents}]
      containers:
        - name: metrics
          image: kafka:1
          command: [java, -Xmx64m, "-XX:TieredStopAtLevel=1", -jar, /exporter/jmx_prometheus_httpserver.jar, "5556", /exporter/rules.yml]
          ports: [{containerPort: 5556}]
          volumeMounts: [{name: exporter, mountPath: /exporter}]
        - name: kafka
          image: kafka:1
          command: [/etc/confluent/docker/run]
          env:
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: KAFKA_BROKER_ID, value: "0"}
            - {name: KAFKA_ADVERTISED_LISTENERS, value: "PLAINTEXT://kafka-broker-0.kafka-broker-headless.kafka.svc:9092"}
            - {name: KAFKA_ZOOKEEPER_CONNECT, value: "zookeeper:2181/kafka"}
            - {name: KAFKA_LOG_DIRS, value: /data/logs}
            - name: KAFKA_JMX_OPTS
              value: >-
                -Dcom.sun.management.jmxremote.port=5555 -Dcom.sun.management.jmxremote.authenticate=false -Dcom.sun.management.jmxremote.ssl=false
                -Djava.rmi.server.hostname=$(POD_IP) -javaagent:/agents/jolokia-jvm.jar=host=$(POD_IP),discoveryEnabled=false
          readinessProbe: {tcpSocket: {port: 9092}, periodSeconds: 1}
          volumeMounts: [{name: data, mountPath: /data}, {name: agents, mountPath: /agents}]
      volumes:
        - {name: agents, emptyDir: {}}
        - {name: jolokia, configMap: {name: jolokia}}
        - {name: exporter, configMap: {name: exporter}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 8Gi}}}
