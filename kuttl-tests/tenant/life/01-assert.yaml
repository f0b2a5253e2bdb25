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
      composed acme acme-standard acme-standard-audit
      pending acme-standard-audit CompatibilityRequirementNotMet
      unready acme
      shows acme addOns.audit Ready=False/CompatibilityRequirementNotMet
      # Existing Subscriptions remain active.
      billed acme-standard
      # Check the Crossplane CLI's output.
      trace=$("$CROSSPLANE" resource trace tenants.platform.example.org acme -n shop)
      echo "$trace" > "$LOGS/trace.txt"
      row() { echo "$trace" | grep -Eq "$1" || { echo "want a row $1 in"; echo "$trace"; return 1; }; }
      row '^Tenant/acme \(shop\) +True +False +Creating: .*Unready resources: standard-audit$'
      row 'Subscription/acme-standard \(shop\) +True +True +'
      row 'Subscription/acme-standard-audit \(shop\) +True +False +CompatibilityRequirementNotMet: .*in the family$'
