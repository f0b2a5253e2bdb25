# Both collectors have run on schedule.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
  - type: command
    command: kubectl get pods,jobs,events -A
  - type: command
    command: kubectl logs -n finops-operator-system -l app.kubernetes.io/managed-by=finops-operator --tail=40 --prefix
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: CostJob, namespace: finops-operator-system, name: allocations, ref: collecting}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: CostJob, namespace: finops-operator-system, name: charges, ref: charging}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: acme-platform, ref: parent}
assertAll:
  - celExpr: "collecting.status.lastExecutionStatus == 'Success'"
  - celExpr: "charging.status.lastExecutionStatus == 'Success'"
  - celExpr: "parent.status.conditions.exists(c, c.type == 'CostsResolved' && c.status == 'True')"
---
# Each pod uses the ServiceAccount named by its CostJob.
apiVersion: v1
kind: Pod
metadata:
  namespace: finops-operator-system
  labels: {finops.stakater.com/costjob: allocations}
spec:
  serviceAccountName: finops-operator-allocation-runner
  securityContext: {runAsNonRoot: true}
status: {phase: Succeeded}
---
apiVersion: v1
kind: Pod
metadata:
  namespace: finops-operator-system
  labels: {finops.stakater.com/costjob: charges}
spec:
  serviceAccountName: finops-operator-charge-runner
  securityContext: {runAsNonRoot: true}
status: {phase: Succeeded}
