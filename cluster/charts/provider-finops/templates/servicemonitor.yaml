{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: finops-operator
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- mergeOverwrite (include "finops.labels" . | fromYaml) (.Values.serviceMonitor.labels | default dict) | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "finops.selectorLabels" . | nindent 6 }}
  endpoints:
    - port: https
      scheme: https
      interval: {{ .Values.serviceMonitor.interval }}
      # Keep the namespace label of CostJob and PriceBook metrics.
      honorLabels: true
      # The metrics certificate is self-signed, so send a token that can only read metrics.
      tlsConfig:
        insecureSkipVerify: true
      authorization:
        credentials:
          name: finops-operator-metrics-reader
          key: token
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: finops-operator-metrics-reader
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "finops.labels" . | nindent 4 }}
---
apiVersion: v1
kind: Secret
metadata:
  name: finops-operator-metrics-reader
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "finops.labels" . | nindent 4 }}
  annotations:
    kubernetes.io/service-account.name: finops-operator-metrics-reader
type: kubernetes.io/service-account-token
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: finops-operator-metrics-reader
  labels: {{- include "finops.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: finops-operator-metrics-reader
subjects:
  - kind: ServiceAccount
    name: finops-operator-metrics-reader
    namespace: {{ .Release.Namespace | quote }}
{{- end }}
