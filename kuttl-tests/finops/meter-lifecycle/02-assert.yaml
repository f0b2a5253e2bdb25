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
      conditions custommeter/seats Ready=True/ValidationSucceeded
      conditions custommeter/syntax-error Ready=True/ValidationSucceeded Measuring=True/QuerySucceeded
      conditions custommeter/empty Ready=True/ValidationSucceeded Measuring=False/EmptyResult
      conditions custommeter/unhealthy Ready=True/ValidationSucceeded Measuring=False/HealthQueryEmpty
      kubectl wait offering licenses api-calls -n catalogue --for=condition=Ready --timeout=0
      expect_billed team '!SpecWarning'
      kubectl get cronjob meters-hourly-cronjob -n finops-operator-system
