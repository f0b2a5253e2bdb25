# The cloud's bill has the tags of acme's Bucket, and a row of globex, which ordered none.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      next_hour
      tags=$(bucket '{.spec.forProvider.tags}' | sed 's/"/""/g')
      cat > "$LOGS/focus.csv" <<CSV
      BillingPeriodStart,ChargePeriodStart,ChargePeriodEnd,ServiceName,BillingCurrency,BilledCost,Tags
      2031-03-01T00:00:00Z,2031-03-31T00:00:00Z,2031-04-01T00:00:00Z,Object Storage,USD,12.50,"$tags"
      2031-03-01T00:00:00Z,2031-03-31T00:00:00Z,2031-04-01T00:00:00Z,Database,USD,40,"{""namespace"": ""studio""}"
      CSV
      kubectl finops cloud-costs import --database -f "$LOGS/focus.csv" --source aws --exchange-rate USD=0.92 --complete-after 30m
      kubectl finops close --database --period 2031-03 --grace 30m --issuer 'Example Platform'
    timeout: 240
