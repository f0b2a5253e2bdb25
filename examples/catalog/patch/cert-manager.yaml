apiVersion: v1
kind: ConfigMap
metadata:
  name: cert-manager
data:
  version: 1.15.1
