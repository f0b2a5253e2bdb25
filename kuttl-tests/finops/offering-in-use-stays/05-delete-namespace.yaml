# Namespace deletion completes even if an Offering sorts before its dependent.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - command: kubectl delete namespace catalogue --timeout=240s
