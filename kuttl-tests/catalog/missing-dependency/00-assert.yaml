apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../catalog.sh"
      has lib:1.0.0 Ready=False DependenciesResolved=False/MissingDependency example.com/database
      has app:1.0.0 Ready=False ClosureResolved=False/MissingDependency example.com/database
