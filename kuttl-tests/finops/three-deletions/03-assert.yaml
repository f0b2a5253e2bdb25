# minPeriods blocks release until 10:20.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: ended, ref: ended}
assertAll:
  - celExpr: "ended.status.conditions.exists(c, c.type == 'Deleting' && c.status == 'False' && c.reason == 'WaitingForCollectionJob')"
  # Deactivation in the first hour charges one tick in advance.
  - celExpr: "ended.status.costs[1].projected == 1000 && !has(ended.status.costs[1].current)"
