# Selecting "plan" must not also run "plan-b", which fails.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - command: kubectl get finops
