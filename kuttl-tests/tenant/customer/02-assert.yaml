apiVersion: kuttl.dev/v1beta1
kind: TestAssert
timeout: 120
collectors:
  - type: command
    command: kubectl get subscriptions.finops.stakater.com,billingaccounts.finops.stakater.com,platform -A -o yaml
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      ready globex-business
      ready globex-business-seats
      awaiting_release globex-standard
      awaiting_release globex-standard-seats
      tenant_ready globex
