# March has ended with 28 fees.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      charge 2031-04-02T01:00:00Z
      has_lines "$(shared staff 'displayName: Platform team, amount: "400", currency: EUR')" 'MonthKeepsTerms: 2031-03 has ended.*applies-from=2031-03$'
