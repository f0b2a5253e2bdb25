apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../tenant.sh"; use_namespace shop
      kubectl wait $SUBSCRIPTIONS/acme-standard-audit -n shop --for=condition=Active=false --timeout=60s
      # Removing the deactivated add-on makes the Tenant ready again.
      patch_tenant acme "{addOns: {audit: false}}"
      kubectl wait $SUBSCRIPTIONS/acme-standard-audit -n shop --for=condition=Deleting=false --timeout=60s
      kubectl wait $TENANTS/acme -n shop --for=condition=Ready --timeout=60s
      # Ordering it again creates a new Subscription once the old one is released.
      subscription acme-standard-audit '{.metadata.uid}' > "$LOGS/audit.uid"
      patch_tenant acme "{addOns: {audit: true}}"
      kubectl wait $TENANTS/acme -n shop --for=condition=Ready=false --timeout=60s
      next_hour
    timeout: 240
