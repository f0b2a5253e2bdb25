apiVersion: v1
kind: Event
metadata: {namespace: finops-operator-system}
reason: UsageMissing
type: Warning
involvedObject: {kind: CostJob, name: meters-hourly}
