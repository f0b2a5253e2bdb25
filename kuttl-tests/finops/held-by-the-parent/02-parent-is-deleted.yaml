# The deleted parent awaits release. A child created now cannot activate.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
apply:
  - late.yaml
commands:
  - script: |
      kubectl delete subscriptions.finops.stakater.com platform -n acme --wait=false
