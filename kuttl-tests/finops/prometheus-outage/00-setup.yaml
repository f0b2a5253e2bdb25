# An installation without OpenCost bills the last two hours of March. For the second,
# Prometheus is down, then slow, then back without the data, which arrives last.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"; NAMESPACE=acme
      "$HARNESS" controller -- OPENCOST_CONNECTION_STRING= OPENCOST_DEPLOYMENT_NAME= OPENCOST_DEPLOYMENT_NAMESPACE=
      "$HARNESS" time 2031-03-31T21:20:00Z
      "$HARNESS" prometheus load series.txt
      (cd "$EXAMPLES" && kubectl apply -f quickstart/00-namespaces.yaml -f meters/plan/costjob.yaml \
        -f meters/storage.yaml -f meters/api-calls.yaml -f meters/database-storage.yaml)
      kubectl apply -f given.yaml
