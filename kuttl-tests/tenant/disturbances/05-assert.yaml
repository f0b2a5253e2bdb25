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
      for namespace in shop team-1 team-6; do
        use_namespace "$namespace"
        expect acme-standard "Active=False/MarkedForDeletion;" "Deleting=False/WaitingForCollectionJob;"
        for name in acme-standard-backup acme-standard-audit; do
          expect "$name" "Ready=False/ValidationSucceeded;" "Active=False/" "!deactivatedAt=;"
        done
        assert_condition acme addOns.backup Active=False/ParentDeactivated
        tenant_not_ready acme
        assert_equal plan "" "$(tenant acme '{.status.plan}')"
      done
