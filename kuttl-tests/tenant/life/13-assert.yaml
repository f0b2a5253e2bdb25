# The Tenant shows March's totals. The plan's is provisional, because the usage of
# the last days has not been collected. The add-on has only a fee.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
timeout: 120
commands:
  - script: |
      . "$TEST_DIR/../tenant.sh"
      set -e
      use_namespace shop
      for part in plan:acme-business addOns.backup:acme-business-backup; do
        charged=$("$PSQL" "$DSN" -XAtq -c "
          SELECT sum(amount_micros) FROM subscription_charges
           WHERE subscription_uid = '$(subscription "${part#*:}" '{.metadata.uid}')' AND window_start < '2031-04-01T00:00:00Z'")
        test "$charged" -gt 0
        assert_equal "$part" "2031-03 $charged" "$(tenant acme "{.status.${part%:*}.lastMonth.period} {.status.${part%:*}.lastMonth.totalMicros.EUR}")"
      done
      assert_equal provisional "true," "$(tenant acme '{.status.plan.lastMonth.provisional},{.status.addOns.backup.lastMonth.provisional}')"
