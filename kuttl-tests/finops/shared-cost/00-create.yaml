# A SharedCost is divided by cost, edited, backdated and deleted. blue pays a daily fee of 1.00
# and green one of 3.00, from March 3, so their shares are a quarter and three quarters.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      install
      for tenant in blue=1 green=3; do
        name=${tenant%=*}
        kubectl create namespace "$name"
        apply Offering "name: $name, namespace: catalogue" "pricing: {subscriptionFee: {tickAlignment: ActivatedAt, period: 24h, priceMicros: ${tenant#*=}000000, currency: EUR}}"
        apply Subscription "name: plan, namespace: $name" "offeringRef: {name: $name, namespace: catalogue}"
      done
      equal output "$(shared staff 'displayName: Platform team, amount: "100", currency: EUR')" "sharedcost.finops.stakater.com/staff created"
