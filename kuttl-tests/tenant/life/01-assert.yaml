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
      assert_composed acme acme-standard acme-standard-audit
      pending acme-standard-audit CompatibilityRequirementNotMet
      tenant_not_ready acme
      assert_condition acme addOns.audit Ready=False/CompatibilityRequirementNotMet
      # Existing Subscriptions remain active.
      billed acme-standard
      # Check the Crossplane CLI's output.
      trace=$("$CROSSPLANE" resource trace tenants.platform.example.org acme -n shop)
      echo "$trace" > "$LOGS/trace.txt"
      assert_row() { echo "$trace" | grep -Eq "$1" || { echo "want a row $1 in"; echo "$trace"; return 1; }; }
      assert_row '^Tenant/acme \(shop\) +True +False +Creating: .*Unready resources: standard-audit$'
      assert_row 'Subscription/acme-standard \(shop\) +True +True +'
      assert_row 'Subscription/acme-standard-audit \(shop\) +True +False +CompatibilityRequirementNotMet: .*in the family$'
