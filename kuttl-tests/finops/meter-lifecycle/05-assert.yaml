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
      conditions custommeter/seats Ready=True/ValidationSucceeded Measuring=True/QuerySucceeded
      conditions custommeter/zone-99 Ready=True/ValidationSucceeded
      conditions custommeter/zone-extra Ready=False/TooManyMeters
      conditions custommeter/licenses Deleting=False/DependentOfferingsExist
      conditions offering/tiers Ready=False/InvalidMonthlyTerms PricingResolved=False/InvalidMonthlyTerms
      kubectl wait offering licenses -n catalogue --for=condition=Ready --timeout=0
