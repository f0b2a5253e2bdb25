apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      shows profile/app Ready=True
      runs first shop/app:1.0.0 shop/lib:1.0.1
      runs second
