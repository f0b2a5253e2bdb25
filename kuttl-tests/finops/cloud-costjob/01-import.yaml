apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"
      NAMESPACE=finops-operator-system
      at=2031-04-02T01:00:00Z
      "$HARNESS" time $at
      rejected 'create Secret "bills"' "$HARNESS" costjob $NAMESPACE/cloud-bill $at
      conditions costjob/cloud-bill CloudCostsImported=False/ImportFailed

      kubectl create secret generic bills -n $NAMESPACE \
        --from-literal=AWS_ACCESS_KEY_ID="$DELIVERY_USER" --from-literal=AWS_SECRET_ACCESS_KEY="$DELIVERY_PASSWORD"
      part=focus/bill/data/billing_period=2031-03/bill-00001.csv.gz
      gzip <bill.csv | "$HARNESS" put "$S3_FILES/$part"
      echo '{"dataFiles": ["s3://bills/'$part'"]}' | "$HARNESS" put "$S3_FILES/focus/bill/metadata/billing_period=2031-03/bill-Manifest.json"
      "$HARNESS" costjob $NAMESPACE/cloud-bill $at
      conditions costjob/cloud-bill CloudCostsImported=True/Imported CloudCostsBillable=True/Billable
      has_lines "$(kubectl get costjob cloud-bill -n $NAMESPACE -o jsonpath='{.status.cloudCosts}')" '"period":"2031-03","rows":2,"total":\{"USD":"112.5"\}'
      rejected 'CloudBillPending' kubectl finops close --database --period 2031-03 --dry-run

      kubectl delete costjob cloud-bill -n $NAMESPACE
