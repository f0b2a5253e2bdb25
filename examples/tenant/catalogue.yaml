# Offerings for Tenants, in addition to the quickstart's platform-standard and
# managed-web.
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: platform-business
  namespace: catalogue
spec:
  pricing:
    # 1.20 per clock hour, plus usage at the PriceBook's rates.
    subscriptionFee: {tickAlignment: HourBoundary, period: "1", priceMicros: 1200000}
    resourcePricing:
      - name: cpuHour
      - name: ramGbHour
      - name: pvGbHour
      - name: networkGb
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: backup
  namespace: catalogue
spec:
  pricing:
    # 0.05 an hour.
    subscriptionFee: {tickAlignment: HourBoundary, period: "1", priceMicros: 50000}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: audit
  namespace: catalogue
spec:
  pricing:
    # 0.02 an hour.
    subscriptionFee: {tickAlignment: HourBoundary, period: "1", priceMicros: 20000}
  # The audit trail is stored in the backup, so it requires an active backup
  # Subscription.
  compatibility:
    requiredOfferings:
      - {name: backup, namespace: catalogue}
