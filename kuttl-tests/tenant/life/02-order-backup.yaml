apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../tenant.sh"; at shop; order acme "{addOns: {backup: true}}"
    timeout: 60
