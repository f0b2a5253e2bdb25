apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      for ns in spared outlived fallen; do kubectl delete subscriptions.finops.stakater.com node-1 -n $ns --wait=false; done
