{{- /* The value is absent after "helm upgrade --reuse-values" from a chart without it. */}}
{{- $api := .Values.billingAPI | default dict }}
{{- if $api.enabled }}
{{- $name := "finops-operator-billing-api" }}
{{- $host := printf "%s.%s.svc" $name .Release.Namespace }}
{{- $secret := printf "%s-%s" $name (ternary "serving-cert" "cert" .Values.certManager.enabled) }}
{{- $objects := dict }}
{{- range include "finops.load" (list . "install/billing-api/{20,30,40}-*.yaml") | fromJsonArray }}
  {{- $_ := set $objects .kind . }}
{{- end }}

{{- /* Apply the values to the plain Deployment. */}}
{{- $database := .Values.database }}
{{- $deployment := $objects.Deployment.spec }}
{{- $pod := merge $deployment.template.spec (include "finops.podSpec" . | fromYaml) }}
{{- $container := first $pod.containers }}
{{- $dsn := include "finops.databaseSecret" . | fromJson }}
{{- with $api.existingSecret }}{{ $dsn = dict "name" . "key" $database.existingSecretKey }}{{ end }}
{{- $env := list (dict "name" "POSTGRES_CONNECTION_STRING" "valueFrom" (dict "secretKeyRef" $dsn)) (dict "name" "CLUSTER_ID" "value" .Values.clusterID) }}
{{- with $database.schema }}{{ $env = append $env (dict "name" "FINOPS_DB_SCHEMA" "value" .) }}{{ end }}
{{- $_ := set $container "env" (concat $env (.Values.extraEnv | default list)) }}
{{- $ports := include "finops.ports" (list . "billingAPI.port" $api.port $api.extraArgs "api-bind-address" $name "https") | fromJsonArray }}
{{- $_ := set (first $container.ports) "containerPort" (first $ports) }}
{{- $args := append (without $container.args "--api-bind-address=:10250") (printf "--api-bind-address=:%d" (first $ports | int)) }}
{{- $_ := set $container "args" (concat $args ($api.extraArgs | default list)) }}
{{- $_ := set $container "image" (include "finops.image" .) }}
{{- $_ := set (first $pod.volumes).secret "secretName" $secret }}
{{- with $api.replicaCount }}{{ $_ := set $deployment "replicas" . }}{{ end }}
{{- with $api.resources }}{{ $_ := set $container "resources" . }}{{ end }}
{{- with .Values.podAnnotations }}{{ $_ := set $deployment.template.metadata "annotations" . }}{{ end }}
{{- with $database.tlsSecret }}
  {{- $_ := set $pod "volumes" (append $pod.volumes (dict "name" "postgres" "secret" (dict "secretName" .))) }}
  {{- $_ := set $container "volumeMounts" (append $container.volumeMounts (dict "name" "postgres" "mountPath" "/etc/finops/postgres" "readOnly" true)) }}
{{- end }}

{{- if .Values.networkPolicy.enabled }}
  {{- include "finops.admit" (list $objects.NetworkPolicy $ports) }}
  {{- $policy := $objects.NetworkPolicy.spec }}
  {{- $_ := set $policy "egress" (concat $policy.egress (.Values.networkPolicy.extraEgress | default list)) }}
{{- else }}
  {{- $_ := unset $objects "NetworkPolicy" }}
{{- end }}

{{- if .Values.certManager.enabled }}
  {{- $_ := set $objects.APIService.metadata "annotations" (dict "cert-manager.io/inject-ca-from" (printf "%s/%s" .Release.Namespace $name)) }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "finops.labels" . | nindent 4 }}
spec:
  secretName: {{ $secret }}
  issuerRef: {{ .Values.certManager.issuerRef | default (dict "kind" "Issuer" "name" "finops-operator-selfsigned-issuer") | toJson }}
  dnsNames: [{{ $host }}]
{{- else }}
  {{- /* Reuse the installed certificate: a new one fails requests until the kubelet has mounted it. */}}
  {{- $data := (lookup "v1" "Secret" .Release.Namespace $secret).data }}
  {{- if not $data }}
    {{- $ca := genCA (printf "%s-ca" $name) 3650 }}
    {{- $cert := genSignedCert $name nil (list $host) 3650 $ca }}
    {{- $data = dict "ca.crt" (b64enc $ca.Cert) "tls.crt" (b64enc $cert.Cert) "tls.key" (b64enc $cert.Key) }}
  {{- end }}
  {{- $_ := set $objects.APIService.spec "caBundle" (get $data "ca.crt" | default (get $data "tls.crt")) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $secret }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "finops.labels" . | nindent 4 }}
type: kubernetes.io/tls
data: {{- toYaml $data | nindent 2 }}
{{- end }}
{{- range $objects }}
---
{{ toYaml . }}
{{- end }}
{{ include "finops.render" (list . "install/billing-api/10-access.yaml") }}
{{- end }}
