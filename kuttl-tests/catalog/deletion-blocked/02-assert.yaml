apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../catalog.sh"
      gone shop:1.0.0
      has lib:1.0.0 Ready=False/DeletionBlocked 'consumers=1;' example-com-wiki
