apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"
      for NAMESPACE in acme labs; do
        ready support
        rejected "$NAMESPACE/support" kubectl finops close --database --period 2031-03 --dry-run
      done
      conditions billingaccount/acme Ready=True/ValidationSucceeded
