# The account continues under its first uid.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      has subscriptionset/paid Covered=False/SubscriptionsDiffer blue=Outdated green=NotSelected
      NAMESPACE=blue ready paid
      NAMESPACE=green ready paid
      has billingaccount/acme Ready=True/
      equal "identity" "$(field billingaccount/acme '{.status.recordedUID}')" "$(cat "$LOGS/account-uid")"
