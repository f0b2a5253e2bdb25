# Four ticks, charged once.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: fee, ref: fee}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: both, ref: both}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: CostJob, namespace: finops-operator-system, name: charges-again, ref: again}
assertAll:
  - celExpr: "fee.status.costs[1].current == 1000000 && fee.status.costs[1].projected == 3750000"
  - celExpr: "both.status.costs[1].current == 1000000 + both.status.costs[1].breakdown[1].current"
  - celExpr: "again.status.lastExecutionStatus == 'Success'"
