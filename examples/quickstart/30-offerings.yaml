# Offerings are immutable. To change the terms, create a new one.
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: platform-standard
  namespace: catalogue
spec:
  pricing:
    # 0.40 per clock hour. The first hour is prorated by the second.
    subscriptionFee:
      tickAlignment: HourBoundary
      period: "1"
      priceMicros: 400000
    # Usage at the PriceBook's rates.
    resourcePricing:
      - name: cpuHour
      - name: ramGbHour
      - name: pvGbHour
      - name: networkGb
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: managed-web
  namespace: catalogue
spec:
  pricing:
    # 0.25 per hour, counted from activation.
    subscriptionFee:
      tickAlignment: ActivatedAt
      period: 1h
      priceMicros: 250000
    # Usage with margins: 15% on CPU and 0.0002 per GiB-hour.
    resourcePricing:
      - name: cpuHour
        margins:
          factorMilli: 1150
      - name: ramGbHour
        margins:
          absoluteMicros: 200
      - name: networkGb
  # Requires an active platform Subscription in the same family.
  compatibility:
    requiredOfferings:
      - name: platform-standard
        namespace: catalogue
