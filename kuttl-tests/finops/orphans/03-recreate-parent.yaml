# The parent reference resolves to a recreated parent of the same name.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      kubectl patch subscriptions.finops.stakater.com hall -n acme --type=merge -p '{"metadata":{"finalizers":[]}}'
      kubectl wait --for=delete subscriptions.finops.stakater.com/hall -n acme --timeout=240s
      kubectl apply -f "$TEST_DIR/hall.yaml"
