apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../catalog.sh"
      has lib:1.0.0 Ready=False/DeletionBlocked 'consumers=2;' example-com-shop
