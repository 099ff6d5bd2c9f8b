kraft: {enabled: false, clusterId: "", controllerQuorumVoters: ""}
zookeeper: {enabled: true}
controller: {zookeeperMigrationMode: false}
broker:
  updateStrategy: {type: RollingUpdate}
extraConfig: ""
listeners:
  controller: {name: CONTROLLER, protocol: SASL_PLAINTEXT}
sasl:
  controllerMechanism: PLAIN
  controller: {user: controller_user}
