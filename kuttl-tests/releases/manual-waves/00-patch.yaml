# With a Manual gate, the second wave needs an approval for each update.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      fleet 'mode: Manual'
      kubectl wait profile/app --for=condition=Ready -n "$NAMESPACE" --timeout=4m
      deliver lib:1.0.1
      scan second
