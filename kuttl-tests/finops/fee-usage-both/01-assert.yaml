# Two ticks are due at 11:00, and 15 by midnight.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: fee, ref: fee}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: usage, ref: usage}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: both, ref: both}
assertAll:
  - celExpr: "fee.status.costs[1].current == 500000 && fee.status.costs[1].projected == 3750000"
  - celExpr: "fee.status.costs[1].breakdown.map(m, m.name) == ['subscription']"
  # Usage is never projected.
  - celExpr: "usage.status.costs[1].breakdown.map(m, m.name) == ['cpuHour'] && !has(usage.status.costs[1].projected)"
  - celExpr: "both.status.costs[1].breakdown.map(m, m.name) == ['subscription', 'cpuHour']"
  - celExpr: "both.status.costs[1].projected == 3750000"
  - celExpr: "both.status.costs[1].current == 500000 + both.status.costs[1].breakdown[1].current"
  - celExpr: "[fee, usage, both].all(s, s.status.conditions.exists(c, c.type == 'CostsResolved' && c.status == 'True' && c.reason == 'FromDB'))"
