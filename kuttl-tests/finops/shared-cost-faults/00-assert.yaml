# The first by name takes a namespace, and the cloud costs.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../shared-cost/helpers.sh"
      equal a-system "$(field sharedcost/a-system '{.status.namespaces} {.status.conditions[*].type}')" "3 Ready Synced"
      has sharedcost/b-logs Ready=True/ 'SpecWarning=True/PoolTaken PoolTaken: namespace logs is in the pool of SharedCost a-system'
      has sharedcost/cloud-b 'the cloud costs are in the pool of SharedCost cloud-a'
      has sharedcost/nothing SpecWarning=True/NoNamespaceSelected
      has sharedcost/seats Ready=False/CustomMeterNotFound
      event default CustomMeterNotFound seats
      event default PoolTaken b-logs
      equal versions "$(sql 'SELECT count(DISTINCT name) FROM shared_costs')" 6
      NAMESPACE=catalogue conditions offering/cloud Ready=True/ValidationSucceeded
      equal "active PriceBook" "$(kubectl get pricebooks -A -o 'jsonpath={..status.active}')" true
      kubectl get cronjob -n finops-operator-system charges-hourly-cronjob
