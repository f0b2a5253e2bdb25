apiVersion: v1
kind: ConfigMap
metadata:
  name: postgresql
data:
  version: "{{ .Values.version }}"
