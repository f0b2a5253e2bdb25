apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../tenant.sh"; use_namespace shop
      # The audit add-on requires the backup add-on.
      patch_tenant acme "{addOns: {audit: true}}"
    timeout: 60
