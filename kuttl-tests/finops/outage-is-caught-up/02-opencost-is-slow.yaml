# OpenCost times out, so the 12:00 run fails.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      "$HARNESS" time 2031-03-03T12:00:00Z
      kubectl patch costjob allocations-hourly -n finops-operator-system --type=merge -p '{"spec":{"openCostFetchTimeout":"1us"}}'
      until kubectl get cronjob allocations-hourly-cronjob -n finops-operator-system -o yaml | grep -A1 OPENCOST_FETCH_TIMEOUT | grep -q 1µs; do sleep 0.2; done
      if "$HARNESS" costjob finops-operator-system/allocations-hourly 2031-03-03T12:00:00Z; then echo "the run succeeded"; exit 1; fi
  # The ledger lists the missing hours. No stored row is lost or finalized.
  - script: |
      got=$("$PSQL" "$DSN" -XAtq -c "SELECT string_agg(to_char(hour AT TIME ZONE 'UTC', 'HH24') || ' ' || state, ', ' ORDER BY hour) FROM allocation_hours WHERE state <> 'final'")
      test "$got" = "09 failed, 10 failed, 11 failed, 12 failed" || { echo "got $got"; exit 1; }
      got=$("$PSQL" "$DSN" -XAtq -c "SELECT bool_or(is_finalized) FROM provider_allocations WHERE hour = '2031-03-03T09:00:00Z'")
      test "$got" = "f" || { echo "rows of 09:00 are final"; exit 1; }
