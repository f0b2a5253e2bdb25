# The PriceBook stays active after the annotation is removed.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - command: kubectl annotate pricebook labelled -n prices finops.stakater.com/active-
