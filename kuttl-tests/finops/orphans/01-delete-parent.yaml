apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      kubectl delete subscriptions.finops.stakater.com hall annex -n acme --wait=false
