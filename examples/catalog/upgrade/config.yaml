apiVersion: v1
kind: ConfigMap
metadata:
  name: platform-service
data:
  version: 2.4.0
