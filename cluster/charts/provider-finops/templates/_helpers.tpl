{{- define "finops.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{- define "finops.labels" -}}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" | trunc 63 | trimAll "-._" }}
{{- end }}

{{- define "finops.selectorLabels" -}}
control-plane: controller-manager
app.kubernetes.io/name: finops-operator
{{- end }}

{{/*
These return "true" or nothing. They accept the values of an older chart, which
"helm upgrade --reuse-values" does not merge with the new defaults.
*/}}
{{- define "finops.hasOpenCost" -}}
{{ if dig "enabled" true .Values.opencost }}true{{ end }}
{{- end }}
{{- define "finops.reservesPrices" -}}
{{ if dig "reservePricesAndCollectors" true .Values.tenantIsolation }}true{{ end }}
{{- end }}
{{- define "finops.hasPrometheus" -}}
{{ if or (.Values.prometheus).url (.Values.prometheus).existingSecret }}true{{ end }}
{{- end }}

{{- define "finops.hasPostgreSQL" -}}
{{ if (.Values.postgresql).enabled }}true{{ end }}
{{- end }}
{{- define "finops.hasExampleMeters" -}}
{{ if and (.Values.examples).meters (not (include "finops.hasOpenCost" .)) }}true{{ end }}
{{- end }}

{{/* "true" if lookup works, which it does not under Argo CD or "helm template". */}}
{{- define "finops.seesCluster" -}}
{{ if lookup "v1" "Namespace" "" "kube-system" }}true{{ end }}
{{- end }}

{{/* The name and key of the Secret with the connection string, as JSON. */}}
{{- define "finops.databaseSecret" -}}
{{- if include "finops.hasPostgreSQL" . }}
  {{- dict "name" "finops-operator-postgresql" "key" "POSTGRES_CONNECTION_STRING" | toJson }}
{{- else }}
  {{- dict "name" .Values.database.existingSecret "key" .Values.database.existingSecretKey | toJson }}
{{- end }}
{{- end }}

{{/* The Offering of billAllNamespaces. Its spec is immutable, so each set of meters has its own. */}}
{{- define "finops.allNamespacesOffering" -}}
all-namespaces{{ if include "finops.hasExampleMeters" . }}-prometheus{{ end }}
{{- end }}

{{/* finops.examples takes (list $ KIND) and returns those objects of examples/starter as a JSON array. */}}
{{- define "finops.examples" -}}
{{- $found := list }}
{{- range include "finops.load" (list (first .) "starter/*.yaml") | fromJsonArray }}
  {{- if eq .kind (last $) }}{{ $found = append $found . }}{{ end }}
{{- end }}
{{- toJson $found }}
{{- end }}

{{/* Annotations of an object that outlives the release. */}}
{{- define "finops.keep" -}}
helm.sh/resource-policy: keep
argocd.argoproj.io/sync-options: Prune=false,Delete=false
{{- end }}

{{/* The keys in costJobs of the enabled collectors, in the order in which they run, as a JSON array. */}}
{{- define "finops.collectors" -}}
{{- $names := list }}
{{- if and (include "finops.hasOpenCost" .) .Values.costJobs.allocations.enabled }}{{ $names = append $names "allocations" }}{{ end }}
{{- if and (include "finops.hasPrometheus" .) (dig "meters" "enabled" true .Values.costJobs) }}{{ $names = append $names "meters" }}{{ end }}
{{- if .Values.costJobs.charges.enabled }}{{ $names = append $names "charges" }}{{ end }}
{{- toJson $names }}
{{- end }}

{{/* The names differ so that an upgrade can switch between the two issuers. */}}
{{- define "finops.webhookSecret" -}}
{{ ternary "finops-operator-serving-cert" "webhook-server-cert" .Values.certManager.enabled }}
{{- end }}

{{/*
finops.ports takes (list $ VALUE-NAME VALUE EXTRA-ARGS FLAG DEPLOYMENT PORT-NAME) and returns a
JSON array: the port to serve on, then that of the installed Deployment, if any. Without a value,
an upgrade keeps the installed port, on which the user's firewalls, NetworkPolicies and
hostNetwork patches may depend.
*/}}
{{- define "finops.ports" -}}
{{- $root := index . 0 }}
{{- $port := index . 2 | default 0 | int }}
{{- $flag := index . 4 }}
{{- $portName := index . 6 }}
{{- $installed := list }}
{{- range dig "spec" "template" "spec" "containers" list (lookup "apps/v1" "Deployment" $root.Release.Namespace (index . 5)) }}
  {{- range .ports }}
    {{- if eq (.name | default "") $portName }}{{ $installed = append $installed (int .containerPort) }}{{ end }}
  {{- end }}
{{- end }}
{{- $given := regexFindAll (printf "-%s=\\S*:[0-9]+" $flag) (index . 3 | default list | join " ") -1 | last | default "" | regexFind "[0-9]+$" | int }}
{{- if and $port $given (ne $port $given) }}
  {{- fail (printf "%s is %d, but extraArgs set --%s to port %d: remove the flag" (index . 1) $port $flag $given) }}
{{- end }}
{{- prepend $installed (coalesce $port $given (first $installed) 10250) | toJson }}
{{- end }}

{{- define "finops.webhookPorts" -}}
{{ include "finops.ports" (list . "webhookPort" .Values.webhookPort .Values.extraArgs "webhook-bind-address" "finops-operator-controller-manager" "webhooks") }}
{{- end }}

{{/*
finops.admit takes (list POLICY PORTS) and adds the result of finops.ports to the first ingress
rule of a NetworkPolicy, so that old and new pods are reachable during an upgrade.
*/}}
{{- define "finops.admit" -}}
{{- $rule := first (index . 0).spec.ingress }}
{{- range index . 1 }}
  {{- $_ := set $rule "ports" (append $rule.ports (dict "port" . "protocol" "TCP") | uniq) }}
{{- end }}
{{- end }}

{{/* Pod settings that the controller and the hook Jobs share. */}}
{{- define "finops.podSpec" -}}
securityContext:
  runAsNonRoot: true
  seccompProfile:
    type: RuntimeDefault
{{- range $field, $value := pick .Values "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
{{- if $value }}
{{ $field }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- end }}

{{- define "finops.containerSecurityContext" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities:
  drop: [ALL]
{{- end }}

{{/*
finops.load takes (list $ GLOB) and returns the objects of the matching plain
manifests as a JSON array, with the release's namespaces and labels. It omits
the Namespace, which "helm uninstall" would delete along with the user's objects.
*/}}
{{- define "finops.load" -}}
{{- $root := index . 0 }}
{{- $glob := printf "manifests/%s" (index . 1) }}
{{- $objects := list }}
{{- range $path, $_ := $root.Files.Glob $glob }}
  {{- range regexSplit "(?m)^---\\s*$" ($root.Files.Get $path) -1 }}
    {{- $plain := fromYaml . }}
    {{- with $plain.Error }}{{ fail (printf "cannot parse %s: %s" $path .) }}{{ end }}
    {{- $forOpenCost := eq (dig "metadata" "namespace" "" $plain) "opencost" }}
    {{- if and $plain (ne $plain.kind "Namespace") (or (not $forOpenCost) (include "finops.hasOpenCost" $root)) }}
      {{- $object := toJson $plain | replace "finops-operator-system" $root.Release.Namespace | fromJson }}
      {{- if $forOpenCost }}
        {{- $_ := set $object.metadata "namespace" $root.Values.opencost.namespace }}
      {{- end }}
      {{- $_ := merge $object.metadata (dict "labels" (include "finops.labels" $root | fromYaml)) }}
      {{- $objects = append $objects $object }}
    {{- end }}
  {{- end }}
{{- else }}
  {{- fail (printf "the chart has no files %s: use a packaged chart, or a checkout with symbolic links" $glob) }}
{{- end }}
{{- toJson $objects }}
{{- end }}

{{/* finops.render is like finops.load, but returns YAML documents. */}}
{{- define "finops.render" -}}
{{- range include "finops.load" . | fromJsonArray }}
---
{{ toYaml . }}
{{- end }}
{{- end }}
