# With a Timer gate, the second wave follows by itself after the soak time.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      fleet 'mode: Timer, soak: 5s'
      kubectl wait profile/app --for=condition=Ready -n "$NAMESPACE" --timeout=4m
      deliver lib:1.0.1
      scan second
