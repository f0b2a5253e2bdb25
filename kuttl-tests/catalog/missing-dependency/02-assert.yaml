apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../catalog.sh"
      has app:1.0.0 Ready=True 'locks example.com/database:2.1.0;'
