# The healthy report of the first Target is for its previous index, and does not count.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      report first true
      report second true
      kubectl wait profile/app --for=condition=Ready -n "$NAMESPACE" --timeout=4m
      get target/second '{.status.bootstrapVersion}' > "$LOGS/indexes"
      deliver lib:1.0.1
      scan second
