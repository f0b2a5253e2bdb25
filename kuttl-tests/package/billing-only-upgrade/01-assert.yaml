apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -e
      sh "$TEST_DIR/footprint.sh" v0.2.0 > "$LOGS/after"
      diff "$LOGS/before" "$LOGS/after"
