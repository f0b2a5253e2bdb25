apiVersion: v1
kind: Namespace
metadata:
  name: finops-operator-system
  labels:
    # The controller and collectors comply with this Pod Security level.
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/enforce-version: latest
