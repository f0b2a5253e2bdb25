# March has the pool of 400.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      has_lines "$(bill 2031-03)" 'blue .* 128\.00'
