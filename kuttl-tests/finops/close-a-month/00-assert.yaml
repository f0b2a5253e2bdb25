apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -eu
      NAMESPACE=acme
      . "$ASSERTIONS"
      ready support
      # The controller records the activation and the namespace's uid in the background.
      rejected ChargesNotFinal kubectl finops close --database --period 2031-03 --dry-run
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: charges-hourly-cronjob, namespace: finops-operator-system}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: month-close-cronjob, namespace: finops-operator-system}
