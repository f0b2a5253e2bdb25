{{- $configuration := include "finops.load" (list . "webhooks/*.yaml") | fromJsonArray | first }}
{{- /* The chart's Offering and meters are created before the controller serves these webhooks, which fail closed. */}}
{{- range $configuration.webhooks }}
  {{- if and (eq .name "voffering-v1alpha1.kb.io") ($.Values.billAllNamespaces).enabled }}
    {{- $other := printf "request.operation != 'CREATE' || request.namespace != '%s' || request.name != '%s'" $.Release.Namespace (include "finops.allNamespacesOffering" $) }}
    {{- $_ := set . "matchConditions" (list (dict "name" "not-the-offering-of-the-chart" "expression" $other)) }}
  {{- else if and (eq .name "vcustommeter-v1alpha1.kb.io") (include "finops.hasExampleMeters" $) }}
    {{- $names := list }}
    {{- range include "finops.examples" (list $ "CustomMeter") | fromJsonArray }}{{ $names = append $names .metadata.name }}{{ end }}
    {{- $other := printf "request.operation != 'CREATE' || !(request.name in %s)" (toJson $names) }}
    {{- $_ := set . "matchConditions" (list (dict "name" "not-a-meter-of-the-chart" "expression" $other)) }}
  {{- end }}
{{- end }}
{{- if .Values.certManager.enabled }}
  {{- $certificate := printf "%s/finops-operator-serving-cert" .Release.Namespace }}
  {{- $_ := set $configuration.metadata "annotations" (dict "cert-manager.io/inject-ca-from" $certificate) }}
{{- else }}
  {{- /* Reuse the installed certificate: a new one fails requests until the kubelet has mounted it. */}}
  {{- $data := (lookup "v1" "Secret" .Release.Namespace (include "finops.webhookSecret" .)).data }}
  {{- if not $data }}
    {{- $host := printf "finops-operator-webhook-service.%s.svc" .Release.Namespace }}
    {{- $ca := genCA "finops-operator-ca" 3650 }}
    {{- $cert := genSignedCert "finops-operator-webhook-service" nil (list $host (printf "%s.cluster.local" $host)) 3650 $ca }}
    {{- $data = dict "ca.crt" (b64enc $ca.Cert) "tls.crt" (b64enc $cert.Cert) "tls.key" (b64enc $cert.Key) }}
  {{- end }}
  {{- range $configuration.webhooks }}
    {{- $_ := set .clientConfig "caBundle" (get $data "ca.crt" | default (get $data "tls.crt")) }}
  {{- end }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "finops.webhookSecret" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "finops.labels" . | nindent 4 }}
type: kubernetes.io/tls
data: {{- toYaml $data | nindent 2 }}
{{- end }}
---
{{ toYaml $configuration }}
