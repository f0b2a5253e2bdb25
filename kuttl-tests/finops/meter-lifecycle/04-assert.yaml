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
      conditions custommeter/seats Ready=False/PrometheusNotConfigured Measuring=False/PrometheusNotConfigured
      conditions custommeter/licenses Ready=True/ValidationSucceeded
      ready team
---
apiVersion: v1
kind: Event
metadata: {namespace: finops-operator-system}
reason: SourceNotConfigured
type: Warning
involvedObject: {kind: CostJob, name: meters-hourly}
