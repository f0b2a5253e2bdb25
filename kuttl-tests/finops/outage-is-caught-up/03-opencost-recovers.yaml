# OpenCost responds in time again at 22:00.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      "$HARNESS" time 2031-03-03T22:00:00Z
      kubectl patch costjob allocations-hourly -n finops-operator-system --type=merge -p '{"spec":{"openCostFetchTimeout":"2m"}}'
      until kubectl get cronjob allocations-hourly-cronjob -n finops-operator-system -o yaml | grep -A1 OPENCOST_FETCH_TIMEOUT | grep -q 2m0s; do sleep 0.2; done
      "$HARNESS" costjob finops-operator-system/allocations-hourly 2031-03-03T22:00:00Z
  # Thirteen hours are backfilled, leaving no gap.
  - script: |
      got=$("$PSQL" "$DSN" -XAtq -c "SELECT count(*) FILTER (WHERE state = 'final'), count(*) FILTER (WHERE state = 'open'), count(*), bool_and(row_count > 0) FROM allocation_hours")
      test "$got" = "18|1|19|t" || { echo "got $got"; exit 1; }
      # The daily view includes every hour.
      got=$("$PSQL" "$DSN" -XAtq -c "SELECT sum(row_count) = (SELECT count(*) FROM provider_allocations) FROM mv_provider_allocations_summary")
      test "$got" = "t" || { echo "the summary lacks rows"; exit 1; }
