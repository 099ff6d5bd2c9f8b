broker:
  config: ""
  updateStrategy: {type: RollingUpdate}
