# The Subscription of green cannot activate.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../sets-and-accounts/helpers.sh"
      NAMESPACE=blue billed paid
      has subscriptionset/paid Covered=False/SubscriptionsDiffer green=NotActive
