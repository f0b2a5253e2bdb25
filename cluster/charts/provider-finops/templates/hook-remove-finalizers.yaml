{{- /* post-delete, because a controller that still has its RBAC would add the finalizers back. */}}
{{- $rule := dict "apiGroups" (list "finops.stakater.com") "resources" (list "offerings" "subscriptions") "verbs" (list "get" "list" "patch") }}
{{ include "finops.hook" (dict "root" . "command" "remove-finalizers" "events" "post-delete" "rule" $rule) }}
