apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get crd,validatingwebhookconfigurations,managedresourcedefinitions
commands:
  - script: |
      set -e
      [ -z "$(kubectl get crd,validatingwebhookconfigurations,managedresourcedefinitions -o name | grep finops)" ]
      [ -z "$(kubectl get cronjobs -A -o name)" ]
      # Both Subscriptions are deactivated, and their last hours are charged.
      [ "$("$PSQL" "$DSN" -Atc "SELECT count(DISTINCT subscription_uid) FROM subscription_charges WHERE finalized")" = 2 ]
