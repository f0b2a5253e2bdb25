apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: tail -n 20 ${LOGS}/controller.log
commands:
  - script: |
      set -e
      for job in allocations-hourly charges-hourly; do
        status=$(kubectl get costjobs.finops.stakater.com -n finops-operator-system $job -o 'jsonpath={.status.lastExecutionTime} {.status.lastExecutionStatus}')
        echo "$job: $status"
        case $status in "2031-03-03T10:00:"*" Success") ;; *) exit 1 ;; esac
      done
      # The old controller changes nothing and reports the newer schema.
      grep -q "and this release supports up to" "$LOGS/controller.log"
      [ "$("$PSQL" "$DSN" -Atc "SELECT count(DISTINCT window_start) FROM subscription_charges WHERE finalized")" -ge 1 ]
