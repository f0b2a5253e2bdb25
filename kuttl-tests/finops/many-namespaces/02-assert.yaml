# The new set has adopted every Subscription, and the recorded usage of shop has a cost.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../sets-and-accounts/helpers.sh"
      has subscriptionset/paid 'Covered=True/NamespacesCovered 200 of 200'
      equal "records, ended" "$(sql "SELECT count(DISTINCT uid), count(DISTINCT uid) FILTER (WHERE deactivated_at IS NOT NULL) FROM subscriptions")" '201|1'
      test "$(member shop paid '{.status.costs[1].current}')" -gt 0
