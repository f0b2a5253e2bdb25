apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/portal.sh"
      tenant acme shows release/portal DependenciesReady=False/MissingDependency
      tenant acme subscribed billed
      tenant globex subscribed pending TargetNotFound
      runs edge-1 acme/common-config acme/platform-service acme/postgresql:16.4.0 cert-manager/cert-manager:1.15.0
      bills acme,0.250000
