apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../tenant.sh"; at shop; order acme "{plan: business, addOns: {web: false}}"
    timeout: 60
