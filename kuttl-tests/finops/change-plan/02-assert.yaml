apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"; NAMESPACE=acme
      for name in plan backup support; do
        expect $name 'Active=False/EndDateReached;' 'activatedAt=2031-04-01T00:00:00Z;' 'deactivatedAt=2031-04-16T00:00:00Z;'
        expect_billed $name-20310416 'activatedAt=2031-04-16T00:00:00Z;'
      done
