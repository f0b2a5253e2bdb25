# Delete node-1 in three families. In the first, node-2 is orphaned and covers the
# backup. In the second, node-2 is deactivated with its parent, so the backup is
# too. In the third, a spare node covers every requirement.
#
#     suite-1
#     ├── node-1
#     ├── backup-1        requires a node
#     ├── audit-1         requires a node and a suite
#     │   └── seal-1      requires a node
#     │       └── node-2
#     └── node-3          the spare, in the third suite only
apiVersion: kuttl.dev/v1beta1
kind: TestStep
apply:
  - offerings.yaml
commands:
  - script: |
      set -eu
      for ns in outlived fallen spared; do sed "s/TENANT/$ns/" "$TEST_DIR/tree.yaml" | kubectl apply --field-manager=kubectl-kuttl -f -; done
      kubectl apply -f "$TEST_DIR/spare.yaml"
      kubectl patch subscriptions.finops.stakater.com node-2 -n fallen --type=merge -p '{"spec":{"lifecycle":{"onParentDeactivate":"Deactivate"}}}'
