# Laid out like Bitnami's chart: an init container fills in a shared ConfigMap for each pod.
apiVersion: v1
kind: ConfigMap
metadata: {name: kafka-broker-configuration}
data:
  {{- if .Values.broker.config }}
  server.properties: {{ tpl .Values.broker.config . | quote }}
  {{- else }}
  server.properties: |-
    # Listeners
    listeners=CLIENT://:9092,INTERNAL://:9094
    listener.security.protocol.map=CLIENT:PLAINTEXT,\
      INTERNAL:PLAINTEXT
    advertised.listeners=CLIENT://address-placeholder:9092,INTERNAL://address-placeholder:9094
    inter.broker.listener.name=INTERNAL
    zookeeper.connect=zookeeper:2181/kafka
    log.dir=/bitnami/kafka/data
    default.replication.factor=3
    min.insync.replicas=2
  {{- end }}
---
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
  updateStrategy: {{ toJson .Values.broker.updateStrategy }}
  selector:
    matchLabels: {app: kafka}
  template:
    metadata:
      labels: {app: kafka}
    spec:
      securityContext: {runAsUser: 1001, fsGroup: 1001}
      initContainers:
        - name: kafka-init
          image: kafka:1
          command:
            - sh
            - -ec
            - |
              sed "s/address-placeholder/$HOSTNAME.kafka-broker-headless.kafka.svc.cluster.local/g" /configmaps/server.properties > /config/server.properties
              printf '\nbroker.id=10%s\n' "${HOSTNAME##*-}" >> /config/server.properties
          volumeMounts:
            - {name: configmaps, mountPath: /configmaps}
            - {name: config, mountPath: /config}
      containers:
        - name: kafka
          image: kafka:1
          command: [/opt/kafka/bin/kafka-server-start.sh, /opt/bitnami/kafka/config/server.properties]
          securityContext: {readOnlyRootFilesystem: true}
          readinessProbe: {tcpSocket: {port: 9092}, periodSeconds: 2}
          volumeMounts:
            - {name: data, mountPath: /bitnami/kafka}
            - {name: config, mountPath: /opt/bitnami/kafka/config/server.properties, subPath: server.properties}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: configmaps, configMap: {name: kafka-broker-configuration}}
        - {name: config, emptyDir: {}}
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 8Gi}}}
