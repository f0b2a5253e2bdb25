apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"
      n="--namespace=finops-operator-system"
      kubectl create secret generic billing-smtp $n --from-literal=username="$DELIVERY_USER" --from-literal=password="$DELIVERY_PASSWORD"
      kubectl create secret generic delivery-ca $n --from-file=ca.crt="$DELIVERY_CA"
      kubectl patch --local -f "$EXAMPLES/month-close/costjob.yaml" -o yaml --type=merge -p '{"spec": {"monthClose": {"delivery": {
        "s3": {"endpoint": "'"$S3_URL"'", "caSecret": "delivery-ca"},
        "mail": {"host": "127.0.0.1", "port": '"$SMTP_PORT"', "caSecret": "delivery-ca"}}}}}' | kubectl apply -f -
      rejected 'InvalidSpec: invalid spec.monthClose.issuer' \
        kubectl patch costjob month-close $n --type=merge -p '{"spec": {"monthClose": {"issuer": {"name": "株式会社"}}}}'
