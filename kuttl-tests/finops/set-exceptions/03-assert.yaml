# The controllers report them, and the set prunes nothing.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../sets-and-accounts/helpers.sh"
      has subscriptionset/paid Ready=False/InvalidSpec
      has billingaccount/acme Ready=False/InvalidSpec
      NAMESPACE=blue billed paid
