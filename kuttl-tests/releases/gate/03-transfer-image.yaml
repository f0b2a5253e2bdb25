# No object changes. The controller checks again after 30 seconds.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      push image:1.0.0
      solarctl artifact list release app --check --plain-http -n "$NAMESPACE"
      kubectl wait release/app --for=condition=Ready -n "$NAMESPACE" --timeout=4m
