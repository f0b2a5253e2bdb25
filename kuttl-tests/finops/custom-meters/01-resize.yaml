# The database grows from 10 to 30 GiB shortly after 09:15.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"; NAMESPACE=acme
      "$HARNESS" time 2031-03-03T09:15:00Z
      kubectl wait subscriptions.finops.stakater.com database -n acme --for=condition=Active --timeout=240s
      kubectl patch subscriptions.finops.stakater.com database -n acme --type=merge \
        -p '{"spec":{"quantities":[{"meter":"database-storage","value":"30"}]}}'
