{{- /*
Helm creates the CRDs in crds/ but does not upgrade them. They cannot be templates,
because the CostJobs need them at the first install. pre-install covers CRDs that
an uninstalled older release left.
*/}}
{{- $files := .Files.Glob "crds/*.yaml" }}
{{- $names := list }}
{{- range $path, $_ := $files }}
  {{- $names = append $names ($.Files.Get $path | fromYaml).metadata.name }}
{{- end }}
{{- $rule := dict "apiGroups" (list "apiextensions.k8s.io") "resources" (list "customresourcedefinitions") "resourceNames" $names "verbs" (list "create" "patch") }}
{{ include "finops.hook" (dict "root" . "command" "apply-crds" "events" "pre-install,pre-upgrade" "rules" (list $rule) "files" $files) }}
