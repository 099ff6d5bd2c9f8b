updateStrategy: RollingUpdate
customEnv: {}
