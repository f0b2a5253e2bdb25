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
        at "$namespace"
        expect acme-standard "Active=False/MarkedForDeletion;" "Deleting=False/WaitingForCollectionJob;"
        for one in acme-standard-backup acme-standard-audit; do
          expect "$one" "Ready=False/ValidationSucceeded;" "Active=False/" "!deactivatedAt=;"
        done
        shows acme addOns.backup Active=False/ParentDeactivated
        unready acme
        is plan "" "$(tenant acme '{.status.plan}')"
      done
