updateStrategy: {type: RollingUpdate}
listenerSecurityProtocolMap: PLAINTEXT:PLAINTEXT
extraEnvVars: []
