{{- if .Values.zookeeper.enabled }}
apiVersion: v1
kind: Service
metadata: {name: kafka-zookeeper}
spec: {clusterIP: None, selector: {app: zookeeper}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka-zookeeper}
spec:
  serviceName: kafka-zookeeper
  selector:
    matchLabels: {app: zookeeper}
  template:
    metadata:
      labels: {app: zookeeper}
    spec:
      containers:
        - {name: zookeeper, image: "kafka:1", command: [/opt/kafka/bin/zookeeper], readinessProbe: {tcpSocket: {port: 2181}, periodSeconds: 1}}
{{- end }}
