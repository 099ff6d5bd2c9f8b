# An init container fills in the shared ConfigMap for each pod, and the image has the command.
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
          image: kafka-mounted:1
          env:
            - {name: MY_POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: KAFKA_INTER_BROKER_USER, value: inter_broker_user}
            - {name: KAFKA_INTER_BROKER_PASSWORD, valueFrom: {secretKeyRef: {name: kafka-user-passwords, key: inter-broker-password}}}
            - {name: KAFKA_CONTROLLER_PASSWORD, valueFrom: {secretKeyRef: {name: kafka-user-passwords, key: controller-password}}}
            - {name: KAFKA_CLIENT_PASSWORDS, valueFrom: {secretKeyRef: {name: kafka-user-passwords, key: client-passwords}}}
            - {name: KAFKA_TLS_KEYSTORE_PASSWORD, valueFrom: {secretKeyRef: {name: kafka-user-passwords, key: keystore-password}}}
          command:
            - sh
            - -ec
            - |
              openssl pkcs12 -export -in /secrets/kafka.crt -inkey /secrets/kafka.key -passout env:KAFKA_TLS_KEYSTORE_PASSWORD -out /certs/keystore.p12
              cat /secrets/ca.pem > /certs/ca.pem
              sed -e "s/@address@/$MY_POD_NAME.kafka-broker-headless.kafka.svc.cluster.local/g" -e "s/@client@/$KAFKA_CLIENT_PASSWORDS/g" \
                -e "s/@keystore@/$KAFKA_TLS_KEYSTORE_PASSWORD/g" \
                -e "s/@broker@/$KAFKA_INTER_BROKER_PASSWORD/g" -e "s/@controller@/$KAFKA_CONTROLLER_PASSWORD/g" /configmaps/server.properties > /config/server.properties
              printf '\n{{ ternary "node" "broker" .Values.kraft.enabled }}.id=10%s\n' "${MY_POD_NAME##*-}" >> /config/server.properties
          volumeMounts:
            - {name: configmaps, mountPath: /configmaps}
            - {name: config, mountPath: /config}
            - {name: secrets, mountPath: /secrets}
            - {name: certs, mountPath: /certs}
      containers:
        - name: kafka
          image: kafka-mounted:1
          env:
            - {name: KAFKA_CLIENT_PASSWORDS, valueFrom: {secretKeyRef: {name: kafka-user-passwords, key: client-passwords}}}
            {{- if .Values.zookeeper.enabled }}
            - {name: KAFKA_ZOOKEEPER_BOOTSTRAP_SCRAM_USERS, value: "true"}
            {{- end }}
            {{- if .Values.kraft.enabled }}
            - {name: KAFKA_KRAFT_CLUSTER_ID, valueFrom: {secretKeyRef: {name: kafka-kraft-cluster-id, key: kraft-cluster-id}}}
            {{- end }}
          securityContext: {readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          readinessProbe: {tcpSocket: {port: 9092}, periodSeconds: 2}
          volumeMounts:
            - {name: data, mountPath: /bitnami/kafka}
            - {name: config, mountPath: /opt/bitnami/kafka/config/server.properties, subPath: server.properties}
            - {name: certs, mountPath: /opt/bitnami/kafka/config/certs, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: configmaps, configMap: {name: kafka-broker-configuration}}
        - {name: secrets, projected: {sources: [{secret: {name: kafka-tls}}, {serviceAccountToken: {path: token}}]}}
        - {name: config, emptyDir: {}}
        - {name: certs, emptyDir: {}}
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 8Gi}}}
