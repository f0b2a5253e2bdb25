{{- if include "finops.hasExampleMeters" . }}
{{- if not (include "finops.hasPrometheus" .) }}
  {{- fail "nothing measures usage: set prometheus.url, such as http://prometheus-operated.monitoring:9090, or opencost.enabled=true" }}
{{- end }}
{{- range include "finops.examples" (list . "CustomMeter") | fromJsonArray }}
{{- /* The Offering outlives the release, and blocks the deletion of its meters. */}}
{{- $_ := merge .metadata (dict "annotations" (include "finops.keep" $ | fromYaml)) }}
---
{{ toYaml . }}
{{- end }}
{{- end }}
{{- if (.Values.examples).prices }}
{{- range include "finops.examples" (list . "PriceBook") | fromJsonArray }}
{{- if include "finops.hasOpenCost" $ }}{{ $_ := unset .spec "customRates" }}{{ end }}
---
{{ toYaml . }}
{{- end }}
{{- end }}
