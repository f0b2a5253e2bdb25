apiVersion: kuttl.dev/v1beta1
kind: TestAssert
timeout: 120
collectors:
  - type: command
    command: kubectl get subscriptions.finops.stakater.com,tenants.platform.example.org -A -o yaml
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
commands:
  - script: |
      . "$TEST_DIR/../tenant.sh"
      set -e
      for team in one two three four; do
        use_namespace "$team"
        for name in acme-standard acme-standard-backup acme-standard-audit; do
          expect "$name" "Active=False/MarkedForDeletion;" "Deleting=False/WaitingForCollectionJob;" "!deactivatedAt=;"
        done
      done
      # The recreated Tenant waits for the old Subscriptions to be released.
      tenant_not_ready acme
      assert_condition acme plan Active=False/MarkedForDeletion
      # Only foreground deletion keeps the Tenant until then.
      use_namespace one
      assert_not_found $TENANTS acme
      use_namespace two
      assert_equal finalizers foregroundDeletion "$(tenant acme '{.metadata.finalizers[*]}')"
