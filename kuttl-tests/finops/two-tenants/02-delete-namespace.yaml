# The namespace controller may delete the protected Subscription.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      kubectl delete namespace acme --wait=false
