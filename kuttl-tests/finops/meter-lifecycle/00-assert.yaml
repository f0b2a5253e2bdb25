apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"; NAMESPACE=catalogue
      conditions offering/seats Ready=False/CustomMeterNotFound PricingResolved=False/CustomMeterNotFound
      pending team OfferingNotReady
      NAMESPACE=finops-operator-system
      conditions pricebook/tariff SpecWarning=True/UnknownMeter
