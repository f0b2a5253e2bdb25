# Any version in the range will do, not only the referenced one.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../catalog.sh"
      push database:2.1.0
      scan third
