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
        at "$team"
        for one in acme-standard acme-standard-backup acme-standard-audit; do
          expect "$one" "Active=False/MarkedForDeletion;" "Deleting=False/WaitingForCollectionJob;" "!deactivatedAt=;"
        done
      done
      # The recreated Tenant waits for the old Subscriptions to be released.
      unready acme
      shows acme plan Active=False/MarkedForDeletion
      # Only foreground deletion keeps the Tenant until then.
      at one
      gone $TENANTS acme
      at two
      is finalizers foregroundDeletion "$(tenant acme '{.metadata.finalizers[*]}')"
