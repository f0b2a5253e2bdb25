apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      shows release/good Rendered=False/Failed RenderFailed
      shows release/consumer Ready=True
      runs edge consumer/archive:1.0.1 consumer/consumer:1.0.0 good/good:1.0.0
