apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      NAMESPACE=acme
      . "$ASSERTIONS"
      for name in request max gpu etl; do ready $name; done
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: allocations-hourly-cronjob, namespace: finops-operator-system}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: charges-hourly-cronjob, namespace: finops-operator-system}
