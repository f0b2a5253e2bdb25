apiVersion: v1
kind: ConfigMap
metadata:
  name: common-config
data:
  logLevel: info
