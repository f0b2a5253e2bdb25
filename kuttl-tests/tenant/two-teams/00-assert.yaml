# These are dry runs, so they can be repeated until the policies have loaded.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../tenant.sh"
      use_namespace shop
      tenant_ready acme
      sed 's/- namespace: blog/- namespace: payments/' "$TEST_DIR/blog.yaml" |
        rejected "another team's namespace" kubectl --as=blog create --dry-run=server -f -
      try() { kubectl --as=shop -n shop "$@" --dry-run=server; }
      rejected 'spec.workloads must keep' try patch $TENANTS acme --type=merge -p 'spec: {workloads: []}'
      rejected 'prevents deletion' try delete $SUBSCRIPTIONS acme-standard
