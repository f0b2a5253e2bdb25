# Deletion succeeds once there are no dependents.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - command: kubectl delete offerings.finops.stakater.com managed-web -n catalogue --timeout=240s
