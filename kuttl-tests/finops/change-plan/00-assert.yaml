apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$ASSERTIONS"; NAMESPACE=acme
      pending plan NotStarted && pending backup ParentSubscriptionNotReady && pending support ParentSubscriptionNotReady
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: charges-hourly-cronjob, namespace: finops-operator-system}
