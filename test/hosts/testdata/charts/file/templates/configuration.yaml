# Stands in for Bitnami's chart 24 to 31 with its default SASL users, and with TLS between the
# brokers. The switches decide the file, the init script and the variables.
{{- if and .Values.kraft.enabled .Values.zookeeper.enabled (not .Values.controller.zookeeperMigrationMode) }}
{{- fail "KRaft and ZooKeeper are both enabled without migration mode" }}
{{- end }}
{{- $plain := "org.apache.kafka.common.security.plain.PlainLoginModule required" }}
{{- $controller := .Values.listeners.controller }}
{{- $user := .Values.sasl.controller.user }}
apiVersion: v1
kind: ConfigMap
metadata: {name: kafka-broker-configuration}
data:
  server.properties: |-
    # Listeners
    listeners=CLIENT://:9092,INTERNAL://:9094
    listener.security.protocol.map=CLIENT:SASL_PLAINTEXT,{{ if .Values.kraft.enabled }}{{ $controller.name }}:{{ $controller.protocol }},{{ end }}\
      INTERNAL:SASL_SSL
    advertised.listeners=CLIENT://@address@:9092,INTERNAL://@address@:9094
    inter.broker.listener.name=INTERNAL
    ssl.keystore.type=PKCS12
    ssl.keystore.location=/opt/bitnami/kafka/config/certs/keystore.p12
    ssl.keystore.password=@keystore@
    ssl.truststore.type=PEM
    ssl.truststore.location=/opt/bitnami/kafka/config/certs/ca.pem
    sasl.enabled.mechanisms=PLAIN
    sasl.mechanism.inter.broker.protocol=PLAIN
    listener.name.client.plain.sasl.jaas.config={{ $plain }} user_user1="@client@";
    listener.name.internal.plain.sasl.jaas.config={{ $plain }} username="inter_broker_user" password="@broker@" user_inter_broker_user="@broker@";
    {{- if .Values.kraft.enabled }}
    process.roles=broker
    controller.listener.names={{ $controller.name }}
    controller.quorum.voters={{ .Values.kraft.controllerQuorumVoters }}
    sasl.mechanism.controller.protocol={{ .Values.sasl.controllerMechanism }}
    listener.name.controller.sasl.enabled.mechanisms={{ .Values.sasl.controllerMechanism }}
    listener.name.controller.plain.sasl.jaas.config={{ $plain }} username="{{ $user }}" password="@controller@" user_{{ $user }}="@controller@";
    {{- end }}
    {{- if .Values.zookeeper.enabled }}
    zookeeper.connect=kafka-zookeeper:2181
    {{- end }}
    log.dir=/bitnami/kafka/data
    default.replication.factor=3
    min.insync.replicas=2
    {{- .Values.extraConfig | nindent 4 }}
---
{{- $present := (lookup "v1" "Secret" .Release.Namespace "kafka-user-passwords").data | default dict }}
apiVersion: v1
kind: Secret
metadata: {name: kafka-user-passwords}
data:
  {{- range list "client-passwords" "inter-broker-password" "controller-password" "keystore-password" }}
  {{ . }}: {{ get $present . | default (randAlphaNum 16 | b64enc) }}
  {{- end }}
---
{{- $issued := (lookup "v1" "Secret" .Release.Namespace "kafka-tls").data | default dict }}
{{- $ca := genCA "kafka-ca" 365 }}
{{- $certificate := genSignedCert "kafka" nil (list "*.kafka-broker-headless.kafka.svc.cluster.local") 365 $ca }}
{{- /* The vendor's chart has no such certificate. It stands for one that the operator has ordered. */}}
{{- $ordered := genSignedCert "kraft" nil (list "*.kafka-kraft.kafka.svc") 365 $ca }}
apiVersion: v1
kind: Secret
metadata: {name: kafka-tls}
data:
  {{- range $name, $pem := dict "ca.pem" $ca.Cert "kafka.crt" $certificate.Cert "kafka.key" $certificate.Key "kraft.crt" $ordered.Cert "kraft.key" $ordered.Key }}
  {{ $name }}: {{ get $issued $name | default (b64enc $pem) }}
  {{- end }}
{{- if .Values.kraft.enabled }}
---
apiVersion: v1
kind: Secret
metadata: {name: kafka-kraft-cluster-id}
stringData: {kraft-cluster-id: {{ .Values.kraft.clusterId | default (randAlphaNum 22) | quote }}}
{{- end }}
