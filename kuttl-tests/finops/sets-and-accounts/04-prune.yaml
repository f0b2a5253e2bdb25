# The charge run reports on the account. Then the set may prune.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      "$HARNESS" costjob finops-operator-system/charges-hourly 2031-03-03T10:00:00Z
      # The credit pays for the charges of blue, and then for all but 0.50 of a minimum.
      charged=$(sql "SELECT round(sum(amount_micros) / 1e6, 6) FROM subscription_charges c JOIN subscriptions s ON s.id = c.subscription_version_id WHERE s.namespace = 'blue'")
      equal "status" "$(field billingaccount/acme '{.status.monthToDate.period} {.status.credits[0].drawn} {.status.credits[0].estimated}')" "2031-03 0.000000 $charged"
      kubectl patch billingaccount acme --type=merge -p '{"spec":{"minimum":{"amount":"100.50","currency":"EUR"}}}'
      until [ "$(sql "SELECT count(*) FROM billing_accounts WHERE spec ? 'minimum'")" = 1 ]; do :; done
      for run in 1 2; do "$HARNESS" costjob finops-operator-system/charges-hourly 2031-03-03T10:00:00Z; done
      equal "minimum less credit" "$(field billingaccount/acme '{.status.monthToDate.total.EUR}')" 0.500000
      equal "events for 80% and 100%" "$(kubectl get events -n kube-system --field-selector reason=BudgetThresholdReached -o name | wc -l)" 2
      kubectl patch subscriptionset paid --type=merge -p '{"spec":{"prune":true}}'
      # The status does not show this draw yet.
      draw 60
      credit() { kubectl patch billingaccount acme --type=merge -p "{\"spec\":{\"credits\":[$1]}}"; }
      rejected 'spec.credits[0].amount is too low' credit '{"id":"starter","amount":"59.99","currency":"EUR"}'
      rejected 'credit starter cannot be removed' credit ''
      rejected 'credit starter cannot be removed' credit '{"id":"renamed","amount":"100","currency":"EUR"}'
      # A close draws more between the admission of an edit and its reconciliation.
      kubectl annotate billingaccount acme crossplane.io/paused=true
      credit '{"id":"starter","amount":"60","currency":"EUR"}'
      draw 10
      kubectl annotate billingaccount acme crossplane.io/paused-
