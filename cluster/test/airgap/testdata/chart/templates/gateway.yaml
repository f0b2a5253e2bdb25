apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-controller
spec:
  selector:
    matchLabels: {app: gateway}
  template:
    metadata:
      labels: {app: gateway}
    spec:
      containers:
        - name: gateway
          image: {{ .Values.registry }}/acme/gateway:{{ .Chart.AppVersion }}
          args: [serve, {{ .Values.greeting }}]
---
# With a long release name, this exceeds the 63 characters of a Service name.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-controller-admission
spec:
  selector: {app: gateway}
  ports: [{port: 443}]
---
apiVersion: gateway.example.com/v1
kind: Route
metadata:
  name: default
spec:
  host: example.com
  {{- if semverCompare ">=1.1.0" .Chart.Version }}
  timeout: 30s
  {{- end }}
