{{- range $t := .Tenants}}
{{- range .Namespaces}}
---
apiVersion: v1
kind: Namespace
metadata:
  name: {{.}}
  labels: {finops.stakater.com/account: {{$t.Name}}, stakater.com/tenant: {{$t.Name}}}
{{- end}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: BillingAccount
metadata: {name: {{.Name}}}
spec:
  namespaceSelector: {matchLabels: {finops.stakater.com/account: {{.Name}}}}
  billTo:
    name: {{.Company}}
    address: [{{.Address}}]
    email: [billing@{{.Name}}.example.com]
{{- with .Reference}}
    reference: "{{.}}"
{{- end}}
{{- range .Contract}}
  {{year .}}
{{- end}}
{{- range .Plans}}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata: {name: {{.Offering}}, namespace: {{.Namespace}}}
spec:
  offeringRef: {name: {{.Offering}}, namespace: catalogue}
  startsAt: {{day .From}}
{{- with .Until}}
  endsAt: {{day .}}
{{- end}}
{{- with .Parent}}
  parent: {subscriptionRef: {name: {{.}}, namespace: {{$t.Name}}}}
{{- end}}
{{- with .Budget}}
  budget: {amountMicros: {{.}}000000, currency: EUR}
{{- end}}
{{- with .Sources}}
  usageSources:
{{- range .}}
    - namespace: {{.}}
{{- end}}
{{- end}}
{{- end}}
{{- end}}
