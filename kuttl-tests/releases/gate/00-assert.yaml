apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      shows release/app DependenciesReady=False/MissingDependency 'blocked by example.com/db for example.com/app: MissingDependency;'
      rejected example.com/db solarctl tree release app -n "$NAMESPACE"
      equal '' "$(tasks)"
