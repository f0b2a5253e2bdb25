# No pod starts, so the collectors cannot report the failure themselves.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
  - type: command
    command: kubectl get pods,cronjobs,jobs,events -A
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
---
apiVersion: v1
kind: Event
metadata: {namespace: finops-operator-system}
reason: RunSilent
type: Warning
involvedObject: {kind: CostJob, name: allocations}
---
apiVersion: v1
kind: Event
metadata: {namespace: finops-operator-system}
reason: RunSilent
type: Warning
involvedObject: {kind: CostJob, name: charges}
