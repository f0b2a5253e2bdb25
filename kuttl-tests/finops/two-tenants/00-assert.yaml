# These are dry runs, so they can be repeated until the policies have loaded.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/tenants.sh"
      NAMESPACE=acme
      ready acme-platform
      ready acme-web

      # beta cannot use what belongs to acme.
      try() { subscribe beta managed-web "$1" --dry-run=server; }
      rejected 'spec.usageSources names namespace "payments"' try 'usageSources: [{namespace: payments}]'
      rejected 'entry without a namespace' try 'usageSources: [{resourceType: Deployment}]'
      rejected 'spec.parent is in a namespace' try 'parent: {subscriptionRef: {name: acme-platform, namespace: acme}}'
      rejected 'spec.lifecycle.targetRef names' try 'lifecycle: {targetRef: {apiVersion: apps/v1, kind: Deployment, name: web, namespace: shop}}'

      # acme cannot lower its own bill.
      rejected 'spec.usageSources determines' try_patch acme acme-web 'spec: {usageSources: []}'
      rejected 'spec.lifecycle determines' try_patch acme acme-web 'spec: {lifecycle: {targetRef: {apiVersion: apps/v1, kind: Deployment, name: gone, namespace: acme}}}'
      rejected '[crossplane.io/paused] is reserved' try_patch acme acme-web 'metadata: {annotations: {crossplane.io/paused: "true"}}'
      rejected 'prevents deletion' as_tenant acme delete $SUBSCRIPTIONS acme-platform --dry-run=server
