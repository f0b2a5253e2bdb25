apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      shows release/app DependenciesReady=True/AllReady
      runs edge shop/app:1.0.0 shop/config:1.0.0 shop/db:1.0.0
