apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../catalog.sh"
      gone wiki:1.0.0
      gone lib:1.0.0
