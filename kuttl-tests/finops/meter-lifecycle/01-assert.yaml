# An Offering needs its meter and a rate, but not a ready meter.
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
      conditions custommeter/seats Ready=False/NoMeterCollector Measuring=True/QuerySucceeded
      conditions custommeter/licenses Ready=True/ValidationSucceeded Synced=True/ReconcileSuccess
      conditions custommeter/syntax-error Ready=False/InvalidQuery Measuring=False/InvalidQuery
      conditions custommeter/not-a-selector Ready=False/InvalidQuery Measuring=False/InvalidQuery
      conditions custommeter/no-namespace Ready=False/LabelMissing Measuring=False/LabelMissing
      conditions custommeter/no-class Ready=False/LabelMissing Measuring=False/LabelMissing
      conditions custommeter/negative Ready=False/InvalidResult Measuring=False/InvalidResult

      conditions offering/licenses Ready=False/CustomRateMissing PricingResolved=False/CustomRateMissing
      conditions offering/api-calls Ready=False/CustomRateInvalid PricingResolved=False/CustomRateInvalid
      expect_billed team Ready=True/ 'SpecWarning=True/NoUsageSources;'
      NAMESPACE=finops-operator-system
      conditions pricebook/tariff SpecWarning=True/MonthlyCounterRate
---
apiVersion: v1
kind: Event
metadata: {namespace: default}
reason: InvalidQuery
type: Warning
involvedObject: {kind: CustomMeter, name: syntax-error}
