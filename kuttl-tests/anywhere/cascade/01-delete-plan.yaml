apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - command: kubectl delete subscriptions.finops.stakater.com plan -n $NAMESPACE --wait=false
  - command: kubectl delete deployment database -n $NAMESPACE --wait=false
