# Three brokers that are configured only by variables, and their future controllers.
# ZooKeeper is not shown. It must be reachable as `zookeeper` on the project's network.
x-broker: &broker
  image: confluentinc/cp-kafka:7.9.2
  restart: unless-stopped
  stop_grace_period: 5m

x-configs: &configs
  KAFKA_ZOOKEEPER_CONNECT: zookeeper:2181/kafka
  KAFKA_INTER_BROKER_PROTOCOL_VERSION: "3.9"
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2
  KAFKA_HEAP_OPTS: -Xmx400m

# The controllers need no KAFKA_ configs here: migrator delivers them.
x-controller: &controller
  <<: *broker
  profiles: [kraft]                  # keeps a plain `docker compose up` from starting them too early

services:
  kafka-1:
    <<: *broker
    environment: {<<: *configs, KAFKA_BROKER_ID: 1, KAFKA_ADVERTISED_LISTENERS: "PLAINTEXT://kafka-1:9092"}
    volumes: ["./kafka-1/data:/var/lib/kafka/data"]
  kafka-2:
    <<: *broker
    environment: {<<: *configs, KAFKA_BROKER_ID: 2, KAFKA_ADVERTISED_LISTENERS: "PLAINTEXT://kafka-2:9092"}
    volumes: ["./kafka-2/data:/var/lib/kafka/data"]
  kafka-3:
    <<: *broker
    env_file: [{path: ./kafka-3/kafka.env, format: raw}]
    volumes: ["./kafka-3/data:/var/lib/kafka/data"]

  kafka-3001: {<<: *controller, volumes: ["./kafka-3001:/kafka"]}
  kafka-3002: {<<: *controller, volumes: ["./kafka-3002:/kafka"]}
  kafka-3003: {<<: *controller, volumes: ["./kafka-3003:/kafka"]}
