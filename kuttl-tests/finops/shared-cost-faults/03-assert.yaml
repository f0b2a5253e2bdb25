# It counts once.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../shared-cost/helpers.sh"
      has_lines "$(bill 2031-03)" 'acme .* 2\.50' 'logs .* 2\.50'
