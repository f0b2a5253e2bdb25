# Two hours at the first price.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      for hour in 09 10 11; do
        at=2031-03-03T$hour:00:00Z
        "$HARNESS" time $at
        "$HARNESS" costjob finops-operator-system/allocations-hourly $at
        "$HARNESS" costjob finops-operator-system/charges-hourly $at
      done
  # 0.96180 core hours at 35650 micros are 34288.17, with or without a fee.
  - script: |
      got=$("$PSQL" "$DSN" -XAtq -c "
        SELECT DISTINCT s.name, c.amount_micros, c.unit_price_micros, c.finalized
          FROM subscription_charges c
          JOIN subscriptions s ON s.cluster_id = c.cluster_id AND s.id = c.subscription_version_id
         WHERE charge_source = 'cpuHour' AND window_start = '2031-03-03T10:00:00Z' ORDER BY s.name" | tr '\n' ';')
      want='both|34288|35650|t;usage|34288|35650|t;'
      test "$got" = "$want" || { printf 'want %s\ngot  %s\n' "$want" "$got"; exit 1; }
