apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get crd,validatingwebhookconfigurations
commands:
  - script: |
      set -e
      # Only objects with billing finalizers remain.
      [ "$(kubectl get crd -o name | grep finops | sort | tr '\n' ' ')" = "customresourcedefinition.apiextensions.k8s.io/offerings.finops.stakater.com customresourcedefinition.apiextensions.k8s.io/subscriptions.finops.stakater.com " ]
      [ "$(kubectl get subscriptions.finops.stakater.com -A -o 'jsonpath={range .items[*]}{.metadata.name}:{.status.deactivatedAt}:{.metadata.finalizers[0]} {end}')" = \
        "acme-platform::subscriptions.finops.stakater.com/finalizer acme-web::subscriptions.finops.stakater.com/finalizer " ]
      # No stale webhook configuration remains.
      if kubectl get validatingwebhookconfigurations -o name | grep finops; then exit 1; fi
      "$PSQL" "$DSN" -Atc "SELECT subscription_uid, window_start, charge_source, amount_micros FROM subscription_charges WHERE finalized ORDER BY 1, 2, 3" | diff "$LOGS/charges" -
