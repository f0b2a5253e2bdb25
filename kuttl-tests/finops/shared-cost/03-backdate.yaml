# The annotation applies the edit to March.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      rejected 'must be a month such as' kubectl annotate sharedcost staff finops.stakater.com/applies-from=March
      kubectl annotate sharedcost staff finops.stakater.com/applies-from=2031-03 --warnings-as-errors
