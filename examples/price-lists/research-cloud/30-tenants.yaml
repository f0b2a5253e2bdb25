apiVersion: finops.stakater.com/v1alpha1
kind: BillingAccount
metadata:
  name: genome-lab
spec:
  namespaceSelector:
    matchLabels: {stakater.com/tenant: genome-lab}
  billTo: {name: Genome Lab}
---
apiVersion: v1
kind: Namespace
metadata:
  name: genome
  labels: {stakater.com/tenant: genome-lab}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata:
  name: usage
  namespace: genome
spec:
  offeringRef: {name: research-project, namespace: catalogue}
  usageSources:
    - namespace: genome
---
apiVersion: finops.stakater.com/v1alpha1
kind: BillingAccount
metadata:
  name: climate-lab
spec:
  namespaceSelector:
    matchLabels: {stakater.com/tenant: climate-lab}
  billTo: {name: Climate Lab}
  # The credit excludes GPUs. To let it expire, add its last month, such as until: 2027-01.
  credits:
    - {id: starter, amount: "1000.00", currency: USD, meters: [cpu-units, storage-quota]}
---
apiVersion: v1
kind: Namespace
metadata:
  name: climate
  labels: {stakater.com/tenant: climate-lab}
---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata:
  name: usage
  namespace: climate
spec:
  offeringRef: {name: research-project, namespace: catalogue}
  usageSources:
    - namespace: climate
