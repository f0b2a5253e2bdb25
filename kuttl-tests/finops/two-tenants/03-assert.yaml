# The collector removes the finalizers and publishes costs. beta runs no workloads, so
# it pays only the fee of 0.40 an hour.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/tenants.sh"
      NAMESPACE=acme
      released acme-platform
      released acme-web
      NAMESPACE=beta
      projected_cost platform-standard hour 400000
      test "$(subscription platform-standard '{.status.costs[2].breakdown[*].name}')" = subscription
