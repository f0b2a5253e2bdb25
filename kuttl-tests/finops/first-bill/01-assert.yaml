# Three ticks are due at 12:00 (09:20, 10:20 and 11:20), 15 by midnight and 687 by
# the end of March. Usage is charged too.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: CostJob, namespace: finops-operator-system, name: allocations-hourly, ref: allocations}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: CostJob, namespace: finops-operator-system, name: charges-hourly, ref: charges}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: acme-platform, ref: parent}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: acme-web, ref: child}
assertAll:
  - celExpr: "allocations.status.lastExecutionStatus == 'Success' && size(allocations.status.executionHistory) == 4"
  - celExpr: "charges.status.lastExecutionStatus == 'Success' && size(charges.status.executionHistory) == 4"
  - celExpr: "child.status.conditions.exists(c, c.type == 'CostsResolved' && c.status == 'True' && c.reason == 'FromDB' && c.message.endsWith('currency=EUR'))"
  - celExpr: "parent.status.costs.map(b, b.granularity) == ['hour', 'day', 'month']"
  - celExpr: "child.status.costs.map(b, b.granularity) == ['hour', 'day', 'month']"
  - celExpr: "child.status.costs.map(b, b.start) == ['2031-03-03T12:00:00Z', '2031-03-03T00:00:00Z', '2031-03-01T00:00:00Z']"
  - celExpr: "child.status.costs.map(b, b.endExclusive) == ['2031-03-03T13:00:00Z', '2031-03-04T00:00:00Z', '2031-04-01T00:00:00Z']"
  - celExpr: "child.status.costs.map(b, b.projected) == [250000, 3750000, 171750000]"
  - celExpr: "child.status.costs[1].breakdown.exists(m, m.name == 'subscription' && m.current == 750000 && m.projected == 3750000)"
  - celExpr: "child.status.costs[1].breakdown.map(m, m.name) == ['subscription', 'cpuHour', 'ramGbHour', 'networkGb']"
  # The current figure of a bucket is the sum of its parts.
  - celExpr: "child.status.costs[1].breakdown[0].current + child.status.costs[1].breakdown[1].current + child.status.costs[1].breakdown[2].current + child.status.costs[1].breakdown[3].current == child.status.costs[1].current"
  - celExpr: "parent.status.costs[1].breakdown.map(m, m.name) == ['subscription', 'cpuHour', 'ramGbHour', 'pvGbHour', 'networkGb']"
  # In the hour in progress no fee is due, but usage is.
  - celExpr: "!child.status.costs[0].breakdown.exists(m, m.name == 'subscription' && has(m.current))"
