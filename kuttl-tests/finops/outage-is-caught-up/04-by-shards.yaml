# Collect the current hour with two namespaces per shard, in a Job created
# manually from the CronJob. The Job is suspended until the harness starts it;
# otherwise a node would run it immediately with wall-clock time.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      kubectl patch costjob allocations-hourly -n finops-operator-system --type=merge \
        -p '{"spec":{"sharding":{"namespacesPerShard":2,"concurrency":2}}}'
      "$HARNESS" time 2031-03-03T23:00:00Z
      kubectl create job --from=cronjob/allocations-hourly-cronjob allocations-now -n finops-operator-system --dry-run=client -o json |
        kubectl patch --local -f - --type=merge -p '{"spec":{"suspend":true}}' -o json |
        kubectl create -f -
      "$HARNESS" job finops-operator-system/allocations-now
      kubectl wait --for=condition=Complete job/allocations-now -n finops-operator-system --timeout=240s
      grep '"pinnedBy":"clock"' ${LOGS}/allocations-now.log
      # The replay server applies each shard's namespace filter.
      if grep 'OpenCost ignores the namespace filter' ${LOGS}/allocations-now.log; then exit 1; fi
  # Hours 22 (sharded) and 16 (unsharded) replay the same recording, so their rows match.
  - script: |
      rows() { "$PSQL" "$DSN" -XAtq -c "SELECT name, cpu_core_usage_avg, ram_bytes_usage_avg, pv_byte_hours, minutes FROM provider_allocations WHERE hour = '2031-03-03T$1:00:00Z' AND is_finalized ORDER BY namespace, name"; }
      test -n "$(rows 16)" && test "$(rows 16)" = "$(rows 22)" || { rows 16 >&2; echo --; rows 22; exit 1; }
