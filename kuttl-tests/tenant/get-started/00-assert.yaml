# The Tenant and its Subscriptions are gone.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
timeout: 60
collectors:
  - type: command
    command: kubectl get subscriptions.finops.stakater.com,tenants.platform.example.org -A -o yaml
commands:
  - script: |
      set -e
      . "$TEST_DIR/../tenant.sh"
      use_namespace shop
      assert_composed acme
      assert_not_found $TENANTS acme
