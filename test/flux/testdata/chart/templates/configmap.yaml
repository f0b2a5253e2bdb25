apiVersion: v1
kind: ConfigMap
metadata:
  name: server
data:
  summary: {{ .Chart.Version }} {{ .Values.image }}
