apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"; NAMESPACE=acme
      . ./checks.sh
      "$HARNESS" prometheus slow
      query_timeout 1s
      rejected httpClientTimeout run meters
      last_hour_waits
      query_timeout 1m0s
