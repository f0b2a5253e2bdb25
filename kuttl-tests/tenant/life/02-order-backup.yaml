apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../tenant.sh"; use_namespace shop; patch_tenant acme "{addOns: {backup: true}}"
    timeout: 60
