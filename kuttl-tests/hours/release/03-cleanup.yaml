apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - command: kubectl delete costjob stories-charges -n finops-operator-system
