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
commands:
  # 0.96180 core hours at 35650 micros are 34288.17, with or without a fee.
  - script: |
      got=$("$PSQL" "$DSN" -XAtq -c "
        SELECT DISTINCT s.name, c.amount_micros, c.unit_price_micros, c.finalized
          FROM subscription_charges c
          JOIN subscriptions s ON s.cluster_id = c.cluster_id AND s.id = c.subscription_version_id
         WHERE charge_source = 'cpuHour' AND window_start = '2031-03-03T10:00:00Z' ORDER BY s.name" | tr '\n' ';')
      want='both|34288|35650|t;usage|34288|35650|t;'
      test "$got" = "$want" || { printf 'want %s\ngot  %s\n' "$want" "$got"; exit 1; }
