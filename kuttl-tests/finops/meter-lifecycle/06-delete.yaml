# Deleting the Offering releases its meter, which makes room for another.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"; NAMESPACE=catalogue
      kubectl delete offering licenses -n catalogue --wait=false
