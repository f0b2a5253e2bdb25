# beta subscribes for its own workloads. acme edits a label and cancels its add-on.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/tenants.sh"
      subscribe beta platform-standard 'usageSources: [{namespace: beta}]'
      subscribe beta managed-web 'parent: {subscriptionRef: {name: platform-standard, namespace: beta}}'
      as_tenant acme label $SUBSCRIPTIONS acme-platform cost-center=shop
      as_tenant acme delete $SUBSCRIPTIONS acme-web --wait=false
