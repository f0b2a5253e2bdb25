# Crossplane may create Subscriptions and change their usage sources.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../tenant.sh"
      use_namespace shop
      assert_equal workloads 'cart search' "$(subscription acme-standard '{.spec.usageSources[*].name}')"
      use_namespace blog
      tenant_ready beta
      rejected 'spec.addOns.web also bills' kubectl --as=blog patch $TENANTS beta -n blog --dry-run=server --type=merge -p 'spec: {addOns: {web: true}}'
