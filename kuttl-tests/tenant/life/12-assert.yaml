apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../tenant.sh"
      set -e
      use_namespace shop
      assert_equal plan platform-business "$(tenant acme '{.status.plan.offering}')"
      assert_composed acme acme-business acme-business-backup
      tenant_ready acme
