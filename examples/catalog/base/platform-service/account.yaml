apiVersion: v1
kind: ServiceAccount
metadata:
  name: platform-service
