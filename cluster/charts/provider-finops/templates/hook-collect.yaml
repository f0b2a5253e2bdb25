{{- /* post-upgrade covers the retry of a failed installation. The Job does nothing once the collectors have run. */}}
{{- if .Values.collectAfterInstall }}
{{- $args := list .Release.Namespace }}
{{- range include "finops.collectors" . | fromJsonArray }}
  {{- $args = append $args (printf "%s-hourly" .) }}
{{- else }}
  {{- fail "collectAfterInstall has nothing to run: enable costJobs.charges" }}
{{- end }}
{{- if and (.Values.billAllNamespaces).enabled (.Values.examples).prices }}{{/* Without prices, no Subscription activates yet. */}}
  {{- $args = prepend $args "--set=all-namespaces" }}
{{- end }}
{{- $rule := dict "apiGroups" (list "finops.stakater.com") "resources" (list "subscriptionsets") "resourceNames" (list "all-namespaces") "verbs" (list "get") }}
{{- $local := list
  (dict "apiGroups" (list "finops.stakater.com") "resources" (list "costjobs") "verbs" (list "get"))
  (dict "apiGroups" (list "batch") "resources" (list "cronjobs") "verbs" (list "get"))
  (dict "apiGroups" (list "batch") "resources" (list "jobs") "verbs" (list "create" "get")) }}
{{ include "finops.hook" (dict "root" . "command" "collect" "events" "post-install,post-upgrade" "rules" (list $rule) "local" $local "args" $args "retries" 0) }}
{{- end }}
