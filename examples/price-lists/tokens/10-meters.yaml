# A gateway counts tokens by team and model. Each team has a namespace of its name.
# Export each series at zero first, because a series' first sample is not billed.
# The start time tells a restart of the gateway from a fault of the monitoring.
#
# The gateway's input tokens include the cached ones, which have their own price.
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata:
  name: input-tokens
spec:
  displayName: Input tokens
  unit: Million Tokens
  prometheus:
    type: Counter
    query: gateway_input_tokens_total{job="gateway"}
    subtractQuery: gateway_cached_tokens_total{job="gateway"}
    startTimeQuery: process_start_time_seconds{job="gateway"}
    namespaceLabel: team
    classLabel: model
    divisor: "1000000"
    healthQuery: up{job="gateway"} == 1
---
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata:
  name: cached-tokens
spec:
  displayName: Cached input tokens
  unit: Million Tokens
  prometheus:
    type: Counter
    query: gateway_cached_tokens_total{job="gateway"}
    startTimeQuery: process_start_time_seconds{job="gateway"}
    namespaceLabel: team
    classLabel: model
    divisor: "1000000"
    healthQuery: up{job="gateway"} == 1
---
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata:
  name: output-tokens
spec:
  displayName: Output tokens
  unit: Million Tokens
  prometheus:
    type: Counter
    query: gateway_output_tokens_total{job="gateway"}
    startTimeQuery: process_start_time_seconds{job="gateway"}
    namespaceLabel: team
    classLabel: model
    divisor: "1000000"
    healthQuery: up{job="gateway"} == 1
