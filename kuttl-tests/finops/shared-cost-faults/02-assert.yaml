# The last valid selector is kept current, and the removed object is no longer billed.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../shared-cost/helpers.sh"
      has sharedcost/invalid 'Ready=False/InvalidSpec nothing is billed: spec.namespaces.matchExpressions[0].values'
      has sharedcost/a-system 'Ready=False/InvalidSpec the last valid spec still applies'
      equal selected "$(recorded a-system "jsonb_path_query_array(spec, '\$.selected[*].name')")" '["logs", "metrics", "traces"]'
      equal "invalid versions" "$(recorded invalid "spec ? 'invalid', spec ? 'namespaces'")" 't|f'
      equal deleted "$(recorded dollars 'deleted_at IS NOT NULL')" t
      event default InvalidSpec invalid
      event default SharedCostVanished dollars
