apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../catalog.sh"
      has shop:1.0.0 Ready=True
      has wiki:1.0.0 Ready=True
      has lib:1.0.0 InUse=True 'consumers=2;'
