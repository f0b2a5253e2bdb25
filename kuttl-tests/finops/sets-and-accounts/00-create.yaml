# A SubscriptionSet bills the namespaces that no other Subscription meters and survives its tenants' edits.
# A BillingAccount keeps its identity through a restore. Billing starts at 08:20.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      kubectl apply -f "$EXAMPLES/quickstart"
      for name in blue green shop payments; do kubectl create namespace $name; done
      kubectl label namespace blue green shop payments tier=paid
      kubectl label namespace blue customer=acme
      rejected 'spec.namespaceSelector.matchExpressions[0].values' subscription_set paid '{matchExpressions: [{key: tier, operator: In}]}' none
      rejected 'for example, {matchLabels' account acme 'namespaceSelector: {matchLabels: {"a b": c}}'
      subscription_set paid '{matchLabels: {tier: paid}}' none
      acme
      account other 'namespaceSelector: {matchLabels: {tier: paid}}, discounts: [{id: d, percent: "5", meters: [cpuHour, storag]}]' 2>&1 | grep TermMeterNotFound
