apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: CostJob, namespace: finops-operator-system, name: allocations-hourly, ref: job}
assertAll:
  - celExpr: "job.status.lastExecutionStatus == 'Success' && job.status.executionHistory.map(r, r.status) == ['Success', 'Failed', 'Success']"
