# The status projects April: 720 hourly ticks and one full month. The tick at
# midnight belongs to the last hour of March.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: monthly, ref: monthly}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: hourly, ref: hourly}
assertAll:
  - celExpr: "[monthly, hourly].all(s, s.status.costs.map(b, b.start) == ['2031-04-01T00:00:00Z', '2031-04-01T00:00:00Z', '2031-04-01T00:00:00Z'])"
  - celExpr: "[monthly, hourly].all(s, s.status.costs.map(b, b.endExclusive) == ['2031-04-01T01:00:00Z', '2031-04-02T00:00:00Z', '2031-05-01T00:00:00Z'])"
  - celExpr: "hourly.status.costs.map(b, b.projected) == [250000, 6000000, 180000000]"
  - celExpr: "hourly.status.costs.all(b, !b.breakdown.exists(m, m.name == 'subscription' && has(m.current)))"
  - celExpr: "monthly.status.costs.all(b, !has(b.current)) && !has(monthly.status.costs[1].projected) && monthly.status.costs[2].projected == 300000000"
  - celExpr: "[monthly, hourly].all(s, s.status.lastMonth.period == '2031-03')"
commands:
  # March's total has the prorated monthly fee. An average month has 2629800 seconds.
  - script: |
      monthly() { kubectl get subscriptions.finops.stakater.com monthly -n acme -o "jsonpath=$1"; }
      seconds=$(( $(date -u -d 2031-04-01T00:00:00Z +%s) - $(date -u -d "$(monthly '{.status.activatedAt}')" +%s) ))
      want=$(( 300000000 * seconds / 2629800 ))
      got=$(monthly '{.status.lastMonth.totalMicros.EUR}')
      test "$got" = "$want" || { echo "lastMonth: want $want, got $got"; exit 1; }
