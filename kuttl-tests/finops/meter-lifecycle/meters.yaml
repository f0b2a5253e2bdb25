apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata: {name: seats}
spec: {unit: Seat-Hours, prometheus: {type: Gauge, query: seats}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata: {name: api-calls}
spec: {unit: Requests, prometheus: {type: Counter, query: api_calls_total}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata: {name: licenses}
spec: {unit: License-Hours, declared: {}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata: {name: syntax-error}
spec: {unit: Seat-Hours, prometheus: {type: Gauge, query: "sum(seats"}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata: {name: not-a-selector}
spec: {unit: Requests, prometheus: {type: Counter, query: "rate(api_calls_total[5m])"}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata: {name: no-namespace}
spec: {unit: Seat-Hours, prometheus: {type: Gauge, query: "sum(seats)"}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata: {name: no-class}
spec: {unit: Seat-Hours, prometheus: {type: Gauge, query: seats, classLabel: edition}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata: {name: negative}
spec: {unit: Seat-Hours, prometheus: {type: Gauge, query: "0 - seats"}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata: {name: empty}
spec: {unit: Seat-Hours, prometheus: {type: Gauge, query: desks}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata: {name: unhealthy}
spec: {unit: Seat-Hours, prometheus: {type: Gauge, query: seats, healthQuery: 'up{job="other"}'}}
