apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: . "$ASSERTIONS"; ready plan
  - command: kubectl get cronjob charges-cronjob -n finops-operator-system
  # The project's suite "tenant" starts Crossplane. This one must not.
  - script: . "$ASSERTIONS"; rejected NotFound kubectl get namespace crossplane-system
