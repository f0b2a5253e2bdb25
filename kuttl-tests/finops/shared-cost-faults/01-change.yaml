# Without Subscriptions, a pool has no recipients. Then namespaces are relabelled and deleted.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../shared-cost/helpers.sh"
      has_lines "$(shared dollars 'amount: "5", currency: USD')" 'PoolCurrency: spec.currency is USD, but the active PriceBook is in EUR'
      charge 2031-03-03T09:00:00Z
      has sharedcost/seats 'Recovered=False/NoRecipients the pool of 2031-03 is not billed'
      event kube-system NoRecipients seats
      apply CustomMeter 'name: seats' 'unit: Seat-Hours, declared: {}'
      kubectl label namespace logs finops.stakater.com/purpose-
      kubectl delete namespace traces --wait=false
      kubectl delete sharedcost cloud-a
      has_lines "$(apply Subscription 'name: none, namespace: logs' 'offeringRef: {name: cloud, namespace: catalogue}')" NoWholeNamespace
      equal output "$(apply Subscription 'name: whole, namespace: acme' 'offeringRef: {name: cloud, namespace: catalogue}, usageSources: [{namespace: acme}]')" \
        "subscription.finops.stakater.com/whole created"
