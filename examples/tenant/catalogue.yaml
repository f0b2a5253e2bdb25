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
---
# The same prices for Tenants with "proration: Exact". Offerings are immutable, so these
# have names of their own, and the others remain for existing Subscriptions.
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: platform-standard-exact
  namespace: catalogue
spec:
  pricing:
    subscriptionFee: {tickAlignment: HourBoundary, period: "1", priceMicros: 400000, proration: Exact}
    resourcePricing: [{name: cpuHour}, {name: ramGbHour}, {name: pvGbHour}, {name: networkGb}]
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: platform-business-exact
  namespace: catalogue
spec:
  pricing:
    subscriptionFee: {tickAlignment: HourBoundary, period: "1", priceMicros: 1200000, proration: Exact}
    resourcePricing: [{name: cpuHour}, {name: ramGbHour}, {name: pvGbHour}, {name: networkGb}]
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: backup-exact
  namespace: catalogue
spec:
  pricing:
    subscriptionFee: {tickAlignment: HourBoundary, period: "1", priceMicros: 50000, proration: Exact}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: audit-exact
  namespace: catalogue
spec:
  pricing:
    subscriptionFee: {tickAlignment: HourBoundary, period: "1", priceMicros: 20000, proration: Exact}
  compatibility:
    requiredOfferings:
      - {name: backup-exact, namespace: catalogue}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: managed-web-exact
  namespace: catalogue
spec:
  pricing:
    subscriptionFee: {tickAlignment: ActivatedAt, period: 1h, priceMicros: 250000, proration: Exact}
    resourcePricing:
      - {name: cpuHour, margins: {factorMilli: 1150}}
      - {name: ramGbHour, margins: {absoluteMicros: 200}}
      - {name: networkGb}
