updateStrategy: RollingUpdate
configurationOverrides:
  listener.security.protocol.map: PLAINTEXT:PLAINTEXT
customEnv: {}
