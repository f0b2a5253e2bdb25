apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      shows release/shop Ready=True
      shows release/legacy DependencyConflict=True/ClusterWideConflict
      runs edge a/db:1.0.0 a/shop:2.0.0 operator/operator:2.0.0
