# No fee, and the highest margin.
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: on-demand, namespace: catalogue}
spec:
  pricing:
    resourcePricing:
      - {name: cpuHour, basis: Max, margins: {factorMilli: 1400}}
      - {name: ramGbHour, basis: Max, margins: {factorMilli: 1400}}
      - {name: pvGbHour}
      - {name: networkGb}
---
# 500 core hours a month are included.
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: team, namespace: catalogue}
spec:
  pricing:
    subscriptionFee: {tickAlignment: MonthBoundary, period: "1", priceMicros: 99000000, proration: Exact}
    resourcePricing:
      - {name: cpuHour, margins: {factorMilli: 1300}, monthly: {included: "500"}}
      - {name: ramGbHour, margins: {factorMilli: 1300}}
      - {name: pvGbHour}
      - {name: networkGb}
---
# Core hours beyond 5,000 a month cost 20% less. Cloud resources cost 10% more than in the cloud.
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: business, namespace: catalogue}
spec:
  pricing:
    subscriptionFee: {tickAlignment: MonthBoundary, period: "1", priceMicros: 249000000, proration: Exact}
{{- if .CloudBill}}
    cloudCosts: {factorMilli: 1100}
{{- end}}
    resourcePricing:
      - name: cpuHour
        basis: Max
        margins: {factorMilli: 1200}
        monthly:
          tiers: {mode: Graduated, steps: [{upTo: "5000", factorMilli: 1000}, {factorMilli: 800}]}
      - {name: ramGbHour, basis: Max, margins: {factorMilli: 1200}}
      - {name: pvGbHour}
      - {name: networkGb}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: gpu-lab, namespace: catalogue}
spec:
  pricing:
    shareIdle: true
    resourcePricing:
      - {name: cpuHour, basis: Max}
      - {name: ramGbHour, basis: Max}
      - {name: gpuHour}
      - {name: pvGbHour}
      - {name: networkGb}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {name: support, namespace: catalogue}
spec:
  pricing:
    subscriptionFee: {tickAlignment: MonthBoundary, period: "1", priceMicros: 150000000, proration: Exact}
