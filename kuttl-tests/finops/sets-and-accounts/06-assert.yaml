# With prune, the Subscriptions end with the set.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      NAMESPACE=blue deactivated paid-2 MarkedForDeletion
      equal "open accounts" "$(open_accounts)" 1
      equal "open account" "$(sql "SELECT deleted_at IS NULL FROM billing_accounts WHERE uid = '$(cat "$LOGS/account-uid")' ORDER BY id DESC LIMIT 1")" t
      equal "deleted sets" "$(sql "SELECT count(deleted_at) FROM subscription_sets")" 2
