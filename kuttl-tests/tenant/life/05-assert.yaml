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
      # Crossplane recreates the deleted Subscription.
      billed acme-standard-backup
      test "$(subscription acme-standard-backup '{.metadata.uid}')" != "$(cat "$LOGS/backup.uid")"
      # The deactivated Subscription is not reactivated.
      expect acme-standard-audit "Active=False/CompatibilityRequirementNotMet;"
      tenant_not_ready acme
