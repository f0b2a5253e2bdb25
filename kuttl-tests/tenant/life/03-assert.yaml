apiVersion: kuttl.dev/v1beta1
kind: TestAssert
timeout: 60
collectors:
  - type: command
    command: kubectl get subscriptions.finops.stakater.com,tenants.platform.example.org -A -o yaml
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
commands:
  - script: |
      . "$TEST_DIR/../tenant.sh"
      set -e
      use_namespace shop
      # The Tenant's status has the exact monthly cost of each Subscription.
      for part in plan:acme-standard addOns.backup:acme-standard-backup addOns.audit:acme-standard-audit; do
        costs=$(subscription "${part#*:}" '{.status.costs[2].current} {.status.costs[2].projected}')
        test "${costs% *}" -gt 0
        assert_equal "$part" "$costs" "$(tenant acme "{.status.${part%:*}.monthMicros} {.status.${part%:*}.monthProjectedMicros}")"
      done
      assert_equal granularity month "$(subscription acme-standard '{.status.costs[2].granularity}')"
      tenant_ready acme
