# 686 of March's 687 hourly ticks are due, and 23 of the day's 24. The first
# monthly tick is prorated and not due until the month ends.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: monthly, ref: monthly}
  - {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, namespace: acme, name: hourly, ref: hourly}
assertAll:
  - celExpr: "hourly.status.costs.map(b, b.start) == ['2031-03-31T23:00:00Z', '2031-03-31T00:00:00Z', '2031-03-01T00:00:00Z']"
  - celExpr: "hourly.status.costs.map(b, b.endExclusive) == ['2031-04-01T00:00:00Z', '2031-04-01T00:00:00Z', '2031-04-01T00:00:00Z']"
  - celExpr: "hourly.status.costs.map(b, b.projected) == [250000, 6000000, 171750000]"
  - celExpr: "hourly.status.costs[1].breakdown.exists(m, m.name == 'subscription' && m.current == 5750000)"
  - celExpr: "hourly.status.costs[2].breakdown.exists(m, m.name == 'subscription' && m.current == 171500000)"
  - celExpr: "monthly.status.costs.all(b, !has(b.current)) && monthly.status.costs[0].projected == monthly.status.costs[2].projected"
commands:
  - script: |
      activated=$(kubectl get subscriptions.finops.stakater.com monthly -n acme -o jsonpath='{.status.activatedAt}')
      seconds=$(( $(date -u -d 2031-04-01T00:00:00Z +%s) - $(date -u -d "$activated" +%s) ))
      want=$(( 300000000 * seconds / 2629800 ))
      got=$(kubectl get subscriptions.finops.stakater.com monthly -n acme -o jsonpath='{.status.costs[2].projected}')
      test "$got" = "$want" || { echo "$seconds seconds are $want, the month shows $got"; exit 1; }
