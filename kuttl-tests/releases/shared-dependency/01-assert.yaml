apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      shows release/legacy DependenciesReady=False/DependencyConflict DependencyConflict=True/ClusterWideConflict example.com/operator '~1.14.0'
      shows release/shop DependenciesReady=False/DependencyConflict '^2.0.0' "~1.15.0 (Release $NAMESPACE/blog)"
      shows release/blog Ready=True
      equal "$(cat "$LOGS/index")" "$(get target/edge '{.status.index.digest}')"
      runs edge a/db:1.0.0 a/shop:1.0.0 b/blog:1.0.0 b/db:2.0.0 operator/operator:1.15.0
