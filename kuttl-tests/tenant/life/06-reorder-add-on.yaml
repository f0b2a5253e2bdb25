apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../tenant.sh"; at shop
      kubectl wait $SUBSCRIPTIONS/acme-standard-audit -n shop --for=condition=Active=false --timeout=60s
      # Removing the deactivated add-on makes the Tenant ready again.
      order acme "{addOns: {audit: false}}"
      kubectl wait $SUBSCRIPTIONS/acme-standard-audit -n shop --for=condition=Deleting=false --timeout=60s
      kubectl wait $TENANTS/acme -n shop --for=condition=Ready --timeout=60s
      # Ordering it again creates a new Subscription once the old one is released.
      subscription acme-standard-audit '{.metadata.uid}' > "$LOGS/audit.uid"
      order acme "{addOns: {audit: true}}"
      kubectl wait $TENANTS/acme -n shop --for=condition=Ready=false --timeout=60s
      settle
    timeout: 240
