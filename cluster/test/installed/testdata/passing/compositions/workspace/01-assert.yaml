apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - command: kubectl get workspaces.example.org
