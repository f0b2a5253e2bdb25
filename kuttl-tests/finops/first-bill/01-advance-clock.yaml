# At the beginning of each hour both collectors run.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      for hour in 09 10 11 12; do
        at=2031-03-03T$hour:00:00Z
        "$HARNESS" time $at
        "$HARNESS" costjob finops-operator-system/allocations-hourly $at
        "$HARNESS" costjob finops-operator-system/charges-hourly $at
      done
  # Recorded usage of Deployment shop/web for 10:00: (0.28801 + 0.1442 + 0.34965 +
  # 0.17994) core-hours at 35650 micros = 34288.17.
  - script: |
      got=$("$PSQL" "$DSN" -XAtq -c "
        SELECT amount_micros || ' ' || finalized
          FROM subscription_charges c
          JOIN subscriptions s ON s.cluster_id = c.cluster_id AND s.id = c.subscription_version_id
         WHERE s.name = 'acme-web' AND charge_source = 'cpuHour' AND window_start = '2031-03-03T10:00:00Z'")
      test "$got" = "34288 true" || { echo "want 34288 true, got $got"; exit 1; }
