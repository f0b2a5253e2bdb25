# Half of April at 100, 10 and 20, and half at 300, 10 and 40.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      "$HARNESS" costjob finops-operator-system/charges-hourly 2031-05-01T00:00:00Z
      "$PROVIDER" verify | grep ': 0 differences$'
      kubectl finops explain --database acme/plan 2031-04-30T23 | grep -F 'prorated to the 1296000 of its 2592000 seconds until deactivation'
      bill=$(kubectl finops bill --database --period 2031-04 --by offering)
      echo "$bill"
      echo "$bill" | grep -E '^catalogue/basic +50.00 EUR'
      echo "$bill" | grep -E '^catalogue/pro +150.00 EUR'
      echo "$bill" | grep -E '^TOTAL +240.00 EUR'
