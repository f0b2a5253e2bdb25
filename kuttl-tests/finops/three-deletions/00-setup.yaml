# Delete an active, a deactivated and a pending Subscription. Each remains until a
# charge run releases it, and one also waits for minPeriods of 2.
#
# This test case advances the clock, so it needs "harness e2e".
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  # Grant read access to the targets first.
  - script: |
      kubectl apply -f "$TEST_DIR/../../fixtures/targets.yaml"
      until kubectl auth can-i list configmaps -A --as=system:serviceaccount:finops-operator-system:finops-operator-controller-manager; do sleep 0.2; done
apply:
  - ../../../examples/quickstart
  - more.yaml
