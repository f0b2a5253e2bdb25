# A counter of your own application. This gateway puts the caller's namespace in the
# label namespace. Unless it is scraped with honor_labels, Prometheus renames that
# label; then add namespaceLabel: exported_namespace.
# Export each series at zero first, because a series' first sample is not billed.
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata:
  name: api-calls
spec:
  displayName: API calls
  unit: Requests
  prometheus:
    type: Counter
    # Server errors are free.
    query: gateway_requests_total{job="gateway", code!~"5.."}
    ignoreLabels: [replica] # Marks a Prometheus replica; prometheus_replica is always ignored.
    healthQuery: up{job="gateway"} == 1
