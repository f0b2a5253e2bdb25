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
      assert_equal workloads '[{"namespace":"payments"},{"name":"cart","namespace":"shop","resourceType":"Deployment"}]' "$(subscription acme-standard '{.spec.usageSources}')"
      assert_equal "no workloads" '[]' "$(subscription acme-standard-audit '{.spec.usageSources}')"
      assert_equal composition tenant "$(tenant acme '{.spec.crossplane.compositionRef.name}')"
      assert_equal team storefront "$(subscription acme-standard '{.metadata.labels.platform\.example\.org/team}')"
      expect acme-standard-backup "Active=False/MarkedForDeletion;" "Deleting=False/WaitingForCollectionJob;"
      # Losing the backup permanently deactivates the audit Subscription.
      expect acme-standard-audit "Active=False/CompatibilityRequirementNotMet;"
      tenant_not_ready acme
      assert_condition acme addOns.backup Active=False/MarkedForDeletion
      assert_condition acme addOns.audit Active=False/CompatibilityRequirementNotMet
