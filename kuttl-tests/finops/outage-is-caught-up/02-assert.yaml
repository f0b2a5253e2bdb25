# The CostJob reports the failure, and the ledger lists the missing hours. No
# stored row is lost or finalized.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: CostJob, namespace: finops-operator-system, name: allocations-hourly, ref: job}
assertAll:
  - celExpr: "job.status.lastExecutionStatus == 'Failed' && size(job.status.executionHistory) == 2"
  - celExpr: "job.status.lastSuccessfulExecutionTime < job.status.lastExecutionTime"
  - celExpr: "job.status.executionHistory[0].error.contains('2031-03-03T09:00:00Z') && job.status.executionHistory[0].error.contains('context deadline exceeded')"
commands:
  - script: |
      got=$("$PSQL" "$DSN" -XAtq -c "SELECT string_agg(to_char(hour AT TIME ZONE 'UTC', 'HH24') || ' ' || state, ', ' ORDER BY hour) FROM allocation_hours WHERE state <> 'final'")
      test "$got" = "09 failed, 10 failed, 11 failed, 12 failed" || { echo "got $got"; exit 1; }
      got=$("$PSQL" "$DSN" -XAtq -c "SELECT bool_or(is_finalized) FROM provider_allocations WHERE hour = '2031-03-03T09:00:00Z'")
      test "$got" = "f" || { echo "rows of 09:00 are final"; exit 1; }
