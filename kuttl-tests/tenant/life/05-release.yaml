apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../tenant.sh"; settle
    timeout: 60
