# Only the Subscription of the deleted namespace ends.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../sets-and-accounts/helpers.sh"
      NAMESPACE=team-200 deactivated paid MarkedForDeletion
      has subscriptionset/paid 'Covered=True/NamespacesCovered 200 of 200'
      equal "records, ended, continued" "$(sql "SELECT count(DISTINCT uid), count(DISTINCT uid) FILTER (WHERE deactivated_at IS NOT NULL), (SELECT count(*) FROM subscription_restores) FROM subscriptions")" '201|1|10'
