# The example meters, from their manifests to a bill.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - command: ${HARNESS} prometheus load series.txt
  - command: kubectl apply -f ${EXAMPLES}/quickstart/00-namespaces.yaml -f ${EXAMPLES}/meters -f ${EXAMPLES}/meters/plan -f ${EXAMPLES}/collectors
