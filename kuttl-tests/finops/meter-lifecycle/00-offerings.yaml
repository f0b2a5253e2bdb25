# Each condition reason of a CustomMeter and of an Offering that uses one, from before the
# meter exists until it is deleted.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"; NAMESPACE=catalogue
      "$HARNESS" prometheus load series.txt
      kubectl apply -f "$EXAMPLES/quickstart/00-namespaces.yaml" -f given.yaml
      rejected InvalidMonthlyTerms kubectl apply -f descending-tiers.yaml
