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
      . "$ASSERTIONS"; NAMESPACE=acme
      conditions custommeter/storage Ready=True/ValidationSucceeded Measuring=False/PrometheusUnreachable
      ready usage
      has_lines "$(kubectl get costjob meters-hourly -n finops-operator-system -o 'jsonpath={.status.lastExecutionStatus}')" '^Failed$'
---
apiVersion: v1
kind: Event
metadata: {namespace: finops-operator-system}
reason: MeterFailed
type: Warning
involvedObject: {kind: CostJob, name: meters-hourly}
---
apiVersion: v1
kind: Event
metadata: {namespace: finops-operator-system}
reason: WaitingForMeter
type: Warning
involvedObject: {kind: CostJob, name: charges-hourly}
