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
      use_namespace shop
      test "$(kubectl get providers.pkg.crossplane.io provider-finops -o 'jsonpath={.status.currentRevision}')" != "$(cat "$LOGS/revision")"
      kubectl get $SUBSCRIPTIONS -A -o 'jsonpath={range .items[*]}{.metadata.uid} {.status.activatedAt}{"\n"}{end}' | sort | comm -13 - "$LOGS/before" | { ! grep .; }
      use_namespace team-3
      tenant_ready acme
