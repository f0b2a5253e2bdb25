apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../tenant.sh"
      for hour in 09 10 11; do next_hour; done
    timeout: 120
