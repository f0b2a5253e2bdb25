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
      # The fee until 23:00 and, provisionally, the seats until the end of the current hour,
      # less the discount and the credit. Ten seats cost 100 micros a second.
      fee=$((400000 * (3600 - $(second standard activatedAt)) / 3600))
      seats=$((100 * (7200 - $(second standard-seats activatedAt))))
      assert_equal "month so far" "2031-03 $(decimal $((fee + seats / 2 - 100000)))" "$(customer '{.status.monthToDate.period} {.status.monthToDate.total.EUR}')"
