apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      shows release/app DependenciesReady=False/RegistryNotBound "localhost:${REGISTRY#*:}/" \
        'blocked by example.com/db for example.com/app: RegistryNotBound;'
      equal '' "$(tasks)"
