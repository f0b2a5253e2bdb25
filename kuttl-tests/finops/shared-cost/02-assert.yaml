# March keeps the pool of 200. April has the new one, and one fee.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      has_lines "$(bill 2031-04)" 'blue .* 101\.00'
      has_lines "$(bill 2031-03)" 'blue .* 78\.00'
