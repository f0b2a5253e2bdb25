# The account is deleted, and a new one takes its name.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      kubectl delete billingaccount acme
      equal "open accounts" "$(open_accounts)" 0
      acme
      "$HARNESS" time 2031-03-03T11:05:00Z
