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
      # Unchanged Subscriptions remain active.
      for name in standard standard-backup; do
        billed "acme-$name"
        assert_equal "$name" "$(cat "$LOGS/$name.uid")" "$(subscription "acme-$name" '{.metadata.uid}')"
      done
      # Removed add-ons are deactivated.
      expect acme-standard-audit "Active=False/MarkedForDeletion;" "Deleting=False/WaitingForCollectionJob;"
      assert_equal audit "" "$(tenant acme '{.status.addOns.audit}')"
      # The new add-on waits for its target.
      pending acme-standard-web TargetNotFound
      tenant_not_ready acme
      assert_condition acme addOns.web Ready=False/TargetNotFound
