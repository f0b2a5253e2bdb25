apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      shows registrybinding/images Ready=True/Bound
      shows release/app DependenciesReady=False/ArtifactMissing 'example.com/image:1.0.0 is not in the registry' \
        'blocked by example.com/db for example.com/app: ArtifactMissing;'
      rejected '1 missing' solarctl artifact list release app --check --plain-http -n "$NAMESPACE"
      equal '' "$(tasks)"
