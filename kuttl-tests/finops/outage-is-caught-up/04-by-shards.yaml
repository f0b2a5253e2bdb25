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
