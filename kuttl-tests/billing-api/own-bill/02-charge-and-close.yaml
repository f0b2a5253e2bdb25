apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . ./tenants.sh
      charge_at 2031-03-03T10:00:00Z
      # Close with only the plugin's clock after March, which saves collecting the month.
      kubectl finops close --database --period 2031-03 --allow HoursMissing,ChargesNotFinal --clock-offset=100000h
