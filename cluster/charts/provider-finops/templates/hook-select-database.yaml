{{- /*
A Job generates the password and guards against a switch of the database, because a template
could do neither under Argo CD. It is omitted if the chart has never run PostgreSQL here.
*/}}
{{- $name := "finops-operator-postgresql" }}
{{- $own := include "finops.hasPostgreSQL" . }}
{{- if or $own (not (include "finops.seesCluster" .)) (lookup "v1" "Secret" .Release.Namespace $name) }}
{{- $database := ternary "external" "chart" (empty $own) }}
{{- $args := list (printf "--confirmed=%t" (eq (.Values.database.switchTo | default "") $database)) .Release.Namespace $database }}
{{- $rule := dict "apiGroups" (list "finops.stakater.com") "resources" (list "subscriptions") "verbs" (list "list") }}
{{- $local := list (dict "apiGroups" (list "") "resources" (list "secrets") "resourceNames" (list $name) "verbs" (list "get" "update")) }}
{{- if $own }}
  {{- $local = append $local (dict "apiGroups" (list "") "resources" (list "secrets") "verbs" (list "create")) }}
  {{- $local = append $local (dict "apiGroups" (list "") "resources" (list "persistentvolumeclaims") "resourceNames" (list $name) "verbs" (list "get")) }}
{{- end }}
{{ include "finops.hook" (dict "root" . "command" "select-database" "events" "pre-install,pre-upgrade,pre-rollback" "rules" (list $rule) "local" $local "args" $args "retries" 1) }}
{{- end }}
