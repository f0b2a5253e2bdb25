apiVersion: v1
kind: ConfigMap
metadata:
  name: platform-service
data:
  greeting: hello
