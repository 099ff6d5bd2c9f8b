# Laid out like cp-helm-charts: variables, an ID from the ordinal, the pod's address, and a sidecar.
apiVersion: v1
kind: Service
metadata: {name: kafka-broker-headless}
spec: {clusterIP: None, selector: {app: kafka}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka-broker}
spec:
  replicas: 3
  serviceName: kafka-broker-headless
  podManagementPolicy: OrderedReady
  updateStrategy: {type: {{ .Values.updateStrategy }}}
  selector:
    matchLabels: {app: kafka}
  template:
    metadata:
      labels: {app: kafka}
    spec:
      securityContext: {runAsUser: 1000, fsGroup: 1000}
      containers:
        - name: exporter
          image: kafka:1
          command: [sh, -c, "trap exit TERM; sleep infinity & wait"]
        - name: kafka
          image: kafka:1
          env:
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: KAFKA_ZOOKEEPER_CONNECT, value: "zookeeper:2181/kafka"}
            - {name: KAFKA_LOG_DIRS, value: /data/logs}
            - {name: KAFKA_DEFAULT_REPLICATION_FACTOR, value: "3"}
            - {name: KAFKA_MIN_INSYNC_REPLICAS, value: "2"}
            {{- range $key, $value := .Values.configurationOverrides }}
            - {name: KAFKA_{{ upper $key | replace "." "_" }}, value: {{ quote $value }}}
            {{- end }}
            {{- range $name, $value := .Values.customEnv }}
            - {name: {{ $name }}, value: {{ quote $value }}}
            {{- end }}
          command:
            - sh
            - -ec
            - export KAFKA_BROKER_ID=${HOSTNAME##*-} KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://$POD_IP:9092; exec /etc/confluent/docker/run
          volumeMounts:
            - {name: data, mountPath: /data}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 8Gi}}}
