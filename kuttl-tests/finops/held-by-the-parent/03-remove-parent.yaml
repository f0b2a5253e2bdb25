# Remove the parent without waiting for a charge run.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      kubectl patch subscriptions.finops.stakater.com platform -n acme --type=merge -p '{"metadata":{"finalizers":[]}}'
