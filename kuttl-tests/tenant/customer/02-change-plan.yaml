apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      "$HARNESS" time 2031-03-31T23:30:00Z
      kubectl patch $CUSTOMERS globex --type=merge -p 'spec: {tenant: {plan: business}}'
    timeout: 180
