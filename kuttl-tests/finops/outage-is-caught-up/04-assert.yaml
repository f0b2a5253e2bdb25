apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: CostJob, namespace: finops-operator-system, name: allocations-hourly, ref: job}
  - {apiVersion: batch/v1, kind: Job, namespace: finops-operator-system, name: allocations-now, ref: manual}
assertAll:
  - celExpr: "job.status.lastExecutionStatus == 'Success'"
  - celExpr: "manual.spec.template.spec.containers[0].args[0] == '--mode=cronjob' && manual.metadata.annotations['cronjob.kubernetes.io/instantiate'] == 'manual'"
  - celExpr: "manual.spec.template.metadata.labels['finops.stakater.com/costjob'] == 'allocations-hourly'"
