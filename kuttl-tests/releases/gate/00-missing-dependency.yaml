# Nothing is rendered until every dependency is locked and every image is in a registry
# that is bound to the Target. DependenciesReady names each blocker in turn.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      deliver config:1.0.0
      deliver app:1.0.0 config:^1.0.0 db:^1.0.0
      scan first
      target edge
      deploy app app:1.0.0 'targetNamespace: shop'
