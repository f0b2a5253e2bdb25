apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"; NAMESPACE=acme
      . ./checks.sh
      "$HARNESS" time 2031-03-31T23:00:00Z
      kubectl wait subscriptions.finops.stakater.com database -n acme --for=condition=Active --timeout=240s
      run meters
      run charges

      "$HARNESS" prometheus down
      "$HARNESS" time 2031-04-01T00:00:00Z
      rejected storage run meters
      last_hour_waits
      rejected HoursMissing close_march --allow ChargesNotFinal
