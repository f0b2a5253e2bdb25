# The health queries are empty, so the hour is not taken for one without usage.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"; NAMESPACE=acme
      . ./checks.sh
      "$HARNESS" prometheus up
      "$HARNESS" time 2031-04-01T01:00:00Z
      run meters
      last_hour_waits
