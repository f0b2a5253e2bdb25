# A deleted namespace stays in the pool, and a relabelled one leaves it.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../shared-cost/helpers.sh"
      equal selected "$(recorded a-system "jsonb_path_query_array(spec, '\$.selected[*].name'), left(spec #>> '{selected,1,deletedAt}', 13)")" '["metrics", "traces"]|2031-03-03T09'
      equal a-system "$(field sharedcost/a-system '{.status.namespaces}')" 1
      for name in b-logs cloud-b; do equal "$name" "$(field sharedcost/$name '{.status.conditions[?(@.type=="SpecWarning")]}')" ""; done
      has sharedcost/seats Ready=True/
      NAMESPACE=logs conditions subscriptions.finops.stakater.com/none SpecWarning=True/NoWholeNamespace
      NAMESPACE=acme ready whole
      equal activations "$(sql 'SELECT count(DISTINCT uid) FROM subscriptions WHERE activated_at IS NOT NULL')" 2
