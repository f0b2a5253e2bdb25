# Run every command of "Get started with Crossplane" verbatim and in order, on an
# existing cluster.
#
# This test case advances the clock, so it needs "harness e2e".
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      cd "$TEST_DIR/../../.."
      awk '/^```shell$/ { on = 1; next } /^```$/ { on = 0 } on' docs/getting-started-with-crossplane.md | sed "s|_output/harness|$HARNESS|; s|_output/provider-finops|$PROVIDER|" > "$LOGS/page.sh"
      test "$(wc -l < "$LOGS/page.sh")" -gt 25
      { echo 'set -eux'; cat "$LOGS/page.sh"; } | sh > "$LOGS/page.txt" 2> "$LOGS/page.err" || { tail -n 20 "$LOGS/page.txt" "$LOGS/page.err"; exit 1; }
    timeout: 300
