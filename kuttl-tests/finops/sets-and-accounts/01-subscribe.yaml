# A second set selects one of the namespaces.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      subscription_set paid '{matchLabels: {tier: paid}}' platform-standard
      subscription_set second '{matchLabels: {customer: acme}}' platform-standard
      kubectl delete billingaccount other
      field billingaccount/acme '{.metadata.uid}' > "$LOGS/account-uid"
