# Each reason and warning of a SharedCost, and of an Offering that bills only cloud costs.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../shared-cost/helpers.sh"
      install
      for name in logs metrics traces; do kubectl create namespace $name; done
      kubectl label namespace logs metrics traces finops.stakater.com/purpose=system
      shared a-system 'namespaces: {matchLabels: {finops.stakater.com/purpose: system}}'
      shared b-logs 'namespaces: {matchLabels: {kubernetes.io/metadata.name: logs}}'
      has_lines "$(shared nothing 'namespaces: {matchLabels: {purpose: none}}')" 'SelectorNotReserved: spec.namespaces '
      shared cloud-a 'cloudCosts: {}'
      shared cloud-b 'cloudCosts: {}'
      has_lines "$(shared seats 'amount: "10", currency: EUR, split: Meter, meter: seats/gold')" 'TermMeterNotFound: spec.meter names "seats"'
      rejected 'spec.recipients.matchExpressions[0].values' shared invalid 'cloudCosts: {}, recipients: {matchExpressions: [{key: tier, operator: In}]}'
      rejected 'only a CustomMeter has classes' shared invalid 'cloudCosts: {}, split: Meter, meter: subscription/a'
      apply Offering 'name: cloud, namespace: catalogue' 'pricing: {cloudCosts: {}}'
