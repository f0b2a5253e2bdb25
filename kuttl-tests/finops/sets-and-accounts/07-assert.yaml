# The decision is recorded with the account's terms.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      equal "decision" "$(sql "SELECT spec ->> 'appliesFrom' FROM billing_accounts WHERE name = 'acme' ORDER BY id DESC LIMIT 1")" 2031-03
