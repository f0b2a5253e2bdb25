# The controller recreates the Secret and propagates the correct OpenCost address.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - command: kubectl delete secret charges-costjob-secret -n finops-operator-system --wait=false
  - command: ${HARNESS} controller
