# A Subscription activates when its target exists and is permanently deactivated
# when the target is deleted. A failed lookup never deactivates it.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  # Grant read access to the targets first.
  - script: |
      kubectl apply --field-manager=kubectl-kuttl -f "$TEST_DIR/../../fixtures/targets.yaml"
      until kubectl auth can-i list configmaps -A --as=system:serviceaccount:finops-operator-system:finops-operator-controller-manager; do sleep 0.2; done
apply:
  - given.yaml
