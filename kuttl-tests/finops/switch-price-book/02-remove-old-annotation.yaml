apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - command: kubectl annotate pricebook year-2030 -n prices finops.stakater.com/active-
  - script: |
      kubectl create -f - <<EOF
      apiVersion: finops.stakater.com/v1alpha1
      kind: Offering
      metadata: {name: sold-2031, namespace: catalogue}
      spec: {pricing: {resourcePricing: [{name: cpuHour}]}}
      EOF
