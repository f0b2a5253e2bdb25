apiVersion: v1
kind: Event
metadata: {namespace: finops-operator-system}
reason: MeterFailed
type: Warning
involvedObject: {kind: CostJob, name: meters-hourly}
---
apiVersion: v1
kind: Event
metadata: {namespace: finops-operator-system}
reason: UsageWithoutRate
type: Warning
involvedObject: {kind: CostJob, name: charges-hourly}
