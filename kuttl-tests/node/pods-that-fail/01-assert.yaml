# The pods report their errors without exposing a password or connection string.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
  - type: command
    command: kubectl get pods,cronjobs,jobs,events -A
  - type: command
    command: kubectl logs -n finops-operator-system -l app.kubernetes.io/managed-by=finops-operator --tail=40 --prefix
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: CostJob, namespace: finops-operator-system, name: allocations, ref: collecting}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: CostJob, namespace: finops-operator-system, name: charges, ref: charging}
assertAll:
  - celExpr: "collecting.status.lastExecutionStatus == 'Failed' && collecting.status.executionHistory[0].error.contains('connection refused')"
  - celExpr: "charging.status.lastExecutionStatus == 'Failed' && charging.status.executionHistory[0].error.contains('failed to connect')"
  - celExpr: "!charging.status.executionHistory[0].error.contains('postgres://')"
