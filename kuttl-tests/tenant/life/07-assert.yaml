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
      at shop
      # Unchanged Subscriptions remain active.
      for one in standard standard-backup; do
        billed "acme-$one"
        is "$one" "$(cat "$LOGS/$one.uid")" "$(subscription "acme-$one" '{.metadata.uid}')"
      done
      # Removed add-ons are deactivated.
      expect acme-standard-audit "Active=False/MarkedForDeletion;" "Deleting=False/WaitingForCollectionJob;"
      is audit "" "$(tenant acme '{.status.addOns.audit}')"
      # The new add-on waits for its target.
      pending acme-standard-web TargetNotFound
      unready acme
      shows acme addOns.web Ready=False/TargetNotFound
