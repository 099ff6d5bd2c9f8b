# A pod that looks like a broker and meets the Pod Security level restricted, but runs no Kafka.
# Its trial pods run the script in BEFORE, and then the entrypoint.
apiVersion: v1
kind: Service
metadata: {name: kafka-broker-headless}
spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: kafka}}
---
apiVersion: v1
kind: Secret
metadata: {name: variables}
stringData: {USERS: "hunter-first,hunter-second"}
---
apiVersion: v1
kind: Secret
metadata: {name: files}
stringData: {store: hunter-mounted}
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: brokers}
value: 1000000
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka-broker}
spec:
  serviceName: kafka-broker-headless
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {app: kafka}
  template:
    metadata:
      labels: {app: kafka, team: payments, tier: unneeded, sidecar.istio.io/inject: "false"}
      annotations: {owner: sre, note: unneeded, linkerd.io/inject: disabled}
    spec:
      priorityClassName: brokers
      securityContext: {runAsUser: 1000, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: kafka
          image: kafka:1
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          envFrom: [{secretRef: {name: variables}}]
          env:
            - {name: KAFKA_BROKER_ID, value: "1"}
            - {name: KAFKA_LISTENERS, value: "PLAINTEXT://:9092"}
            - {name: KAFKA_ZOOKEEPER_CONNECT, value: "zookeeper:2181"}
          command:
            - sh
            - -ec
            - |
              if [ -d /migrator-trial ]; then eval "$BEFORE"; exec /etc/confluent/docker/run; fi
              echo cluster.id=the-id > /var/lib/kafka/data/meta.properties
              exec sleep infinity
          volumeMounts: [{name: data, mountPath: /var/lib/kafka/data}, {name: files, mountPath: /files}]
      volumes: [{name: data, emptyDir: {}}, {name: files, secret: {secretName: files}}]
