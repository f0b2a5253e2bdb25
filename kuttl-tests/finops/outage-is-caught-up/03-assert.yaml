# Thirteen hours are backfilled, leaving no gap.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: CostJob, namespace: finops-operator-system, name: allocations-hourly, ref: job}
assertAll:
  - celExpr: "job.status.lastExecutionStatus == 'Success' && job.status.executionHistory.map(r, r.status) == ['Success', 'Failed', 'Success']"
commands:
  - script: |
      got=$("$PSQL" "$DSN" -XAtq -c "SELECT count(*) FILTER (WHERE state = 'final'), count(*) FILTER (WHERE state = 'open'), count(*), bool_and(row_count > 0) FROM allocation_hours")
      test "$got" = "18|1|19|t" || { echo "got $got"; exit 1; }
      # The daily view includes every hour.
      got=$("$PSQL" "$DSN" -XAtq -c "SELECT sum(row_count) = (SELECT count(*) FROM provider_allocations) FROM mv_provider_allocations_summary")
      test "$got" = "t" || { echo "the summary lacks rows"; exit 1; }
