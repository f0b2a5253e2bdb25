apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -e
      kubectl get componentversions -n "$NAMESPACE" -o 'jsonpath={..lock.entries[*].component}' | grep example.com/cert-manager
