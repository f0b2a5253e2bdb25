apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get pods,jobs -n finops-operator-system -o wide
  - type: command
    command: kubectl logs -n crossplane-system -l pkg.crossplane.io/provider=provider-finops --tail=40
commands:
  - script: |
      set -e
      # Collector pods also use the package image.
      [ "$(kubectl get cronjobs -n finops-operator-system allocations-hourly-cronjob -o 'jsonpath={.spec.jobTemplate.spec.template.spec.imagePullSecrets[*].name}')" = registry ]
      [ "$(kubectl get costjobs.finops.stakater.com -n finops-operator-system allocations-hourly -o 'jsonpath={.status.lastExecutionStatus}')" = Success ]
      [ "$("$PSQL" "$DSN" -Atc "SELECT count(*) > 0 FROM provider_allocations")" = t ]
