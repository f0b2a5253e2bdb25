# Cloud options without a Secret have no effect, which the status reports.
apiVersion: finops.stakater.com/v1alpha1
kind: FinOpsProvider
metadata: {name: default}
spec:
  azureoptions: {pricingModelSource: Pricebook}
