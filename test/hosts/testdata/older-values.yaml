# The exported list must be added to this one, which Helm would replace.
extraEnvVars:
  - {name: KAFKA_CFG_DEFAULT_REPLICATION_FACTOR, value: "3"}
