# The manual's example for Bitnami's image, with SASL between the brokers. Variables without
# KAFKA_CFG_ are aliases or options of the image.
x-node: &node
  image: bitnami/kafka:3.9.0
  user: "1000:0"
  stop_grace_period: 5m

x-login: &login
  KAFKA_INTER_BROKER_USER: broker
  KAFKA_INTER_BROKER_PASSWORD: only-for-this-test
  KAFKA_HEAP_OPTS: -Xmx400m

x-configs: &configs
  <<: *login
  KAFKA_ZOOKEEPER_CONNECT: zookeeper:2181
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CLIENT:PLAINTEXT,INTERNAL:SASL_PLAINTEXT
  KAFKA_CFG_LISTENERS: CLIENT://:9092,INTERNAL://:9094
  KAFKA_CFG_INTER_BROKER_LISTENER_NAME: INTERNAL
  KAFKA_CFG_SASL_ENABLED_MECHANISMS: PLAIN,SCRAM-SHA-512
  KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL: PLAIN
  KAFKA_CFG_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_CFG_OFFSETS_TOPIC_REPLICATION_FACTOR: 3
  KAFKA_CFG_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 3
  KAFKA_CFG_MIN_INSYNC_REPLICAS: 2
  KAFKA_CFG_DELETE_TOPIC_ENABLE: "false"  # as in the charts 22 and 23, so the canary's topic stays

x-controller: &controller
  <<: *node
  profiles: [kraft]
  environment: *login

services:
  kafka-1:
    <<: *node
    environment: {<<: *configs, KAFKA_BROKER_ID: 1, KAFKA_CFG_ADVERTISED_LISTENERS: "CLIENT://kafka-1:9092,INTERNAL://kafka-1:9094"}
    volumes: ["./kafka-1/data:/bitnami/kafka/data"]
  kafka-2:
    <<: *node
    environment: {<<: *configs, KAFKA_BROKER_ID: 2, KAFKA_CFG_ADVERTISED_LISTENERS: "CLIENT://kafka-2:9092,INTERNAL://kafka-2:9094"}
    volumes: ["./kafka-2/data:/bitnami/kafka/data"]
  kafka-3:
    <<: *node
    environment: {<<: *configs, KAFKA_BROKER_ID: 3, KAFKA_CFG_ADVERTISED_LISTENERS: "CLIENT://kafka-3:9092,INTERNAL://kafka-3:9094"}
    volumes: ["./kafka-3/data:/bitnami/kafka/data"]

  kafka-3001: {<<: *controller, volumes: ["./kafka-3001:/kafka"]}
  kafka-3002: {<<: *controller, volumes: ["./kafka-3002:/kafka"]}
  kafka-3003: {<<: *controller, volumes: ["./kafka-3003:/kafka"]}
