# Required Offerings must stay covered. Deleting the node Subscription permanently
# deactivates the backup that requires it. Their parent remains active.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
apply:
  - family.yaml
