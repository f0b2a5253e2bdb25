# minPeriods blocks one release, and missing usage blocks another. The first
# Subscription is charged only two ticks.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: promised, ref: promised}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: usage, ref: usage}
assertAll:
  - celExpr: "promised.status.costs[1].current == 1000000 && promised.status.costs[1].projected == 2000000"
  - celExpr: "promised.status.costs[0].projected == 1000000"
  - celExpr: "size(usage.metadata.finalizers) == 1"
