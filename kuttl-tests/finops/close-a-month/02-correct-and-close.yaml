apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      kubectl finops rerate --database --id fee-typo --reason "The fee is 1.00 a day" --period 2031-03 -f corrected.yaml
      kubectl finops adjust --database --id outage --reason "Outage on March 12" \
        --subscription acme/support --period 2031-03 --kind credit --amount=-1.50 --currency EUR
      kubectl finops close --database --period last-month --issuer Platform
