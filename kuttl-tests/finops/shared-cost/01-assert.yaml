# An edit applies to the whole current month.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      has_lines "$(bill 2031-03)" 'blue .* 52\.00' 'green .* 156\.00'
