# A CostJob that cannot read its cloud's bill says so, and blocks the close of its months.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"
      NAMESPACE=finops-operator-system
      kubectl apply -f "$EXAMPLES/cloud-costs/costjob.yaml"
      kubectl wait --for=condition=Ready costjob/cloud-bill -n $NAMESPACE --timeout=60s
      rejected 'create Secret "bills"' "$HARNESS" costjob $NAMESPACE/cloud-bill 2031-04-02T01:00:00Z
      conditions costjob/cloud-bill CloudCostsImported=False/ImportFailed
      has_lines "$(kubectl get events -n $NAMESPACE)" 'ImportFailed .* create Secret "bills"'
      rejected 'CloudBillPending' kubectl finops close --database --period 2031-04 --dry-run
