# The removed object is restored under a new uid.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../shared-cost/helpers.sh"
      shared dollars 'amount: "5", currency: USD, split: Even'
