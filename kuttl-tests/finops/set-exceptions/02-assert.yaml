# The set reports it, and ends neither.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../sets-and-accounts/helpers.sh"
      has subscriptionset/paid blue=MeteredTwice
      NAMESPACE=blue billed paid
      NAMESPACE=blue billed second
