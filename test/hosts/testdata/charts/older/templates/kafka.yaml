# Stands in for Bitnami's chart 22 and 23. Its command takes the ID from meta.properties, where
# a migrated broker has no node.id, and it always defines the ZooKeeper address and the protocol map.
apiVersion: v1
kind: Service
metadata: {name: kafka-broker-headless}
spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: kafka}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka-broker}
spec:
  replicas: 3
  serviceName: kafka-broker-headless
  podManagementPolicy: Parallel
  updateStrategy: {{ toJson .Values.updateStrategy }}
  selector:
    matchLabels: {app: kafka}
  template:
    metadata:
      labels: {app: kafka}
    spec:
      securityContext: {runAsUser: 1001, fsGroup: 1001}
      containers:
        - name: kafka
          image: kafka-mounted:1
          command:
            - bash
            - -c
            - |
              key=broker id=${MY_POD_NAME##*-} meta=/bitnami/kafka/data/meta.properties
              [ -z "$KAFKA_CFG_PROCESS_ROLES" ] || key=node
              [ ! -f $meta ] || id=`sed -n "s/^$key.id=//p" $meta`
              exec env "KAFKA_CFG_${key^^}_ID=$id" /opt/bitnami/entrypoint
          env:
            - {name: MY_POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: KAFKA_CFG_ZOOKEEPER_CONNECT, value: "zookeeper:2181"}
            - {name: KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP, value: {{ quote .Values.listenerSecurityProtocolMap }}}
            - {name: KAFKA_CFG_LISTENERS, value: "PLAINTEXT://:9092"}
            - {name: KAFKA_CFG_ADVERTISED_LISTENERS, value: "PLAINTEXT://$(MY_POD_NAME).kafka-broker-headless.kafka.svc.cluster.local:9092"}
            {{- range .Values.extraEnvVars }}
            - {{ toJson . }}
            {{- end }}
          volumeMounts:
            - {name: data, mountPath: /bitnami/kafka}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 8Gi}}}
