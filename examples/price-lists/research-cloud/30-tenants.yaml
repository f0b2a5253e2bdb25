apiVersion: finops.stakater.com/v1alpha1
kind: BillingAccount
metadata:
  name: genome-lab
spec:
  namespaceSelector:
    matchLabels: {finops.stakater.com/account: genome-lab}
  billTo: {name: Genome Lab}
---
apiVersion: v1
kind: Namespace
metadata:
  name: genome
  labels: {finops.stakater.com/account: genome-lab, stakater.com/tenant: genome-lab}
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
    matchLabels: {finops.stakater.com/account: climate-lab}
  billTo: {name: Climate Lab}
  # The credit excludes GPUs. To let it expire, add its last month, such as until: 2027-01.
  credits:
    - {id: starter, amount: "1000.00", currency: USD, meters: [cpu-units, storage-quota]}
---
apiVersion: v1
kind: Namespace
metadata:
  name: climate
  labels: {finops.stakater.com/account: climate-lab, stakater.com/tenant: climate-lab}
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
