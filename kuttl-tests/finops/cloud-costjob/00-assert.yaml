apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"
      NAMESPACE=finops-operator-system
      conditions costjob/cloud-bill Ready=True/Scheduled
      has_lines "$(kubectl finops cloud-costs list --database)" 'finops-operator-system/cloud-bill +-'
