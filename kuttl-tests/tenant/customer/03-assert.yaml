apiVersion: kuttl.dev/v1beta1
kind: TestAssert
timeout: 120
collectors:
  - type: command
    command: kubectl get subscriptions.finops.stakater.com,billingaccounts.finops.stakater.com,platform -A -o yaml
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      assert_equal March "2031-03 $(cat "$LOGS/march")" "$(customer '{.status.lastMonth.period} {.status.lastMonth.total.EUR}')"
      assert_equal April 2031-04 "$(customer '{.status.monthToDate.period}')"
      assert_equal credit 'starter 0.100000 0.000000' "$(customer '{.status.credits[0].id} {.status.credits[0].estimated} {.status.credits[0].balance}')"
      kubectl get $CUSTOMERS globex | grep -F "$(cat "$LOGS/march")"
      assert_equal seats "$(cat "$LOGS/seats.uid") 4" "$(subscription globex-business-seats '{.metadata.uid} {.spec.quantities[0].value}')"
      assert_equal "status of the seats" globex-business-seats "$(tenant globex '{.status.seats.subscription}')"
      # Neither the adoption nor applying the example again has replaced a Subscription.
      use_namespace shop
      billed acme-standard
      assert_equal acme "$(cat "$LOGS/acme.uid") platform-standard" "$(subscription acme-standard '{.metadata.uid} {.spec.offeringRef.name}')"
      assert_equal owner Customer "$(tenant acme '{.metadata.ownerReferences[0].kind}')"
