# Tenants are billed correctly through a filter function outage, a provider
# restart, a new revision and the removal of a plan.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../prepare.sh"
      kubectl apply -f tenant/tenant.yaml
      kubectl wait tenants.platform.example.org/acme -n shop --for=condition=Ready --timeout=60s
      "$HARNESS" function function-cel-filter down
      . "$TEST_DIR/../tenant.sh"; use_namespace shop
      patch_tenant acme "{addOns: {backup: true, web: true}}"
    timeout: 180
