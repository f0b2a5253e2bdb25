apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"
      NAMESPACE=finops-operator-system
      conditions costjob/month-close Ready=True/Scheduled Delivered=True/AllDelivered
