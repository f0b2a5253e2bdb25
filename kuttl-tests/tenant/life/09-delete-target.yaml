apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      kubectl delete deployment web -n shop
    timeout: 60
