# 28 fees of 1.00, less the credit of 1.50.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      uid=$(kubectl get namespace acme -o jsonpath='{.metadata.uid}')
      statement=$(kubectl finops statements --database default-000001)
      echo "$statement"
      echo "$statement" | grep -Eq 'TOTAL +26\.50$'
      echo "$statement" | grep -Fq "$uid"
      kubectl finops export --database --period 2031-03 | grep -F 'credit: Outage on March 12' | grep -F default-000001
