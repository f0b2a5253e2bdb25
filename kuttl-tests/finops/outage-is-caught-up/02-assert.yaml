# The CostJob reports the failure.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: CostJob, namespace: finops-operator-system, name: allocations-hourly, ref: job}
assertAll:
  - celExpr: "job.status.lastExecutionStatus == 'Failed' && size(job.status.executionHistory) == 2"
  - celExpr: "job.status.lastSuccessfulExecutionTime < job.status.lastExecutionTime"
  - celExpr: "job.status.executionHistory[0].error.contains('2031-03-03T09:00:00Z') && job.status.executionHistory[0].error.contains('context deadline exceeded')"
