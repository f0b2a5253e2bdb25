# Active since March 3, the Subscription owes the 28 fees of March 4 to 31.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: kubectl finops close --database --period last-month --dry-run | grep -F ' 280.00 EUR'
