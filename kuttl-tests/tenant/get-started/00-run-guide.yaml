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
      test "$(wc -l < "$LOGS/page.sh")" -gt 20
      { echo 'set -eux'; cat "$LOGS/page.sh"; } | sh > "$LOGS/page.txt" 2> "$LOGS/page.err" || { tail -n 20 "$LOGS/page.txt" "$LOGS/page.err"; exit 1; }
    timeout: 300
  # Check the output that the guide shows.
  - script: |
      assert_output() {
        grep -Eq "$1" "$LOGS/page.txt" && return
        grep -E "${1%% *} " "$LOGS/page.txt"
        echo "no line of $LOGS/page.txt matches $1"
        exit 1
      }
      assert_output '^provider-finops +True +True '
      assert_output '^tenant.platform.example.org/acme +platform-standard +ActivationSucceeded +True +True +tenant +'
      assert_output '^subscription.finops.stakater.com/acme-standard +True +True '
      assert_output '^shop/acme-standard +catalogue/platform-standard +active +[0-9]+\.[0-9]{2} EUR'
      assert_output '^acme +platform-standard +ActivationSucceeded +[0-9]+ +ActivationSucceeded +ActivationSucceeded +True +True +tenant '
      # Two clock hours, the first prorated: 0.05 and 0.02 each, plus the plan.
      assert_output '^[0-9]{6,} [0-9]{5,} [0-9]{5,}$'
      assert_output '^acme-standard +False +MarkedForDeletion$'
      assert_output '^[0-9]+ final rows of 3 Subscriptions, [0-9]{7} micros in all: 0 differences$'
