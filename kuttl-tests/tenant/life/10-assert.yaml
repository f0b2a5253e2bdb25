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
      billed acme-business
      billed acme-business-backup
      for name in acme-standard acme-standard-backup acme-standard-web; do
        expect "$name" "Active=False/MarkedForDeletion;" "Deleting=False/WaitingForCollectionJob;"
      done
      assert_equal plan platform-business "$(tenant acme '{.status.plan.offering}')"
      tenant_ready acme
