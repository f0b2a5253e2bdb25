{{- /* post-delete, because a controller that still has its RBAC would add the finalizers back. */}}
{{- $rule := dict "apiGroups" (list "finops.stakater.com") "resources" (list "billingaccounts" "custommeters" "offerings" "sharedcosts" "subscriptions" "subscriptionsets") "verbs" (list "get" "list" "patch") }}
{{- /* The tenant isolation policies require this, and may still be in effect. */}}
{{- $platform := dict "apiGroups" (list "finops.stakater.com") "resources" (list "subscriptions/billing") "verbs" (list "manage") }}
{{ include "finops.hook" (dict "root" . "command" "remove-finalizers" "events" "post-delete" "rules" (list $rule $platform)) }}
