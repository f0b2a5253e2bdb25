# The new object continues the record, so there is no gap and no second fee.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      NAMESPACE=blue ready paid
      equal "activation" "$(member blue paid '{.status.activatedAt}')" "$(cat "$LOGS/activated")"
      equal "records, ends, namespace label" "$(sql "SELECT count(DISTINCT uid), count(deactivated_at), max(namespace_labels->>'region') FROM subscriptions WHERE namespace = 'blue'")" '1|0|eu'
      equal "green" "$(member green paid '{.metadata.labels.finops\.stakater\.com/subscription-set} {.spec.usageSources}')" 'paid [{"namespace":"green"}]'
      has billingaccount/acme Ready=False/RestoreUnconfirmed "restored-from=$(cat "$LOGS/account-uid")"
