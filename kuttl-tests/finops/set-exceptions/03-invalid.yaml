# Without the webhooks, invalid selectors are stored.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../sets-and-accounts/helpers.sh"
      kubectl delete validatingwebhookconfiguration finops-operator-validating-webhook-configuration
      kubectl patch subscriptionset paid --type=merge -p '{"spec": {"prune": true, "namespaceSelector": {"matchLabels": {"a b": "c"}}}}'
      account acme 'namespaceSelector: {matchLabels: {"a b": c}}'
