# The example's CloudCostCollection CostJob imports an export from SeaweedFS. The bucket's
# Secret is missing at first.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"
      n="--namespace=finops-operator-system"
      kubectl create secret generic bills-ca $n --from-file=ca.crt="$DELIVERY_CA"
      kubectl patch --local -f "$EXAMPLES/cloud-costs/costjob.yaml" -o yaml --type=merge -p '{"spec": {"cloudCosts": {
        "s3": {"endpoint": "'"$S3_URL"'", "bucket": "'"$S3_BUCKET"'", "caSecret": "bills-ca"}}}}' | kubectl apply -f -
      rejected 'InvalidSpec: invalid spec.cloudCosts.s3: set exactly one' \
        kubectl patch costjob cloud-bill $n --type=merge -p '{"spec": {"cloudCosts": {"s3": {"useDefaultCredentials": true}}}}'
