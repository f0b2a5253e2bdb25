# Ready keeps its result, except for the edited meter.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"; NAMESPACE=catalogue
      conditions custommeter/seats Ready=True/ValidationSucceeded Measuring=False/PrometheusUnreachable
      conditions custommeter/negative Ready=False/InvalidResult Measuring=False/PrometheusUnreachable
      conditions custommeter/empty Ready=False/PrometheusUnreachable Measuring=False/PrometheusUnreachable
      ready team
---
apiVersion: v1
kind: Event
metadata: {namespace: default}
reason: MeterFailed
type: Warning
involvedObject: {kind: CustomMeter, name: not-a-selector}
