apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -e
      sh "$TEST_DIR/footprint.sh" v0.0.1 > "$LOGS/before"
      # Each of the three roles has its rules, and the webhooks are installed.
      [ "$(grep -c '"subscriptions/status"' "$LOGS/before")" = 3 ]
      grep -q '^vsubscription' "$LOGS/before"
