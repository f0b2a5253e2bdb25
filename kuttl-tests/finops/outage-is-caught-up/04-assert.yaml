# Hours 22 (sharded) and 16 (unsharded) replay the same recording, so their rows
# match.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: CostJob, namespace: finops-operator-system, name: allocations-hourly, ref: job}
  - {apiVersion: batch/v1, kind: Job, namespace: finops-operator-system, name: allocations-now, ref: manual}
assertAll:
  - celExpr: "job.status.lastExecutionStatus == 'Success'"
  - celExpr: "manual.spec.template.spec.containers[0].args[0] == '--mode=cronjob' && manual.metadata.annotations['cronjob.kubernetes.io/instantiate'] == 'manual'"
  - celExpr: "manual.spec.template.metadata.labels['finops.stakater.com/costjob'] == 'allocations-hourly'"
commands:
  - script: |
      rows() { "$PSQL" "$DSN" -XAtq -c "SELECT name, cpu_core_usage_avg, ram_bytes_usage_avg, pv_byte_hours, minutes FROM provider_allocations WHERE hour = '2031-03-03T$1:00:00Z' AND is_finalized ORDER BY namespace, name"; }
      test -n "$(rows 16)" && test "$(rows 16)" = "$(rows 22)" || { rows 16 >&2; echo --; rows 22; exit 1; }
