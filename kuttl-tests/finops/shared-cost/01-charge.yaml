# Fees weigh as they accrue, so both namespaces are recipients before the first is due. After two fees, the shares are on the bill.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      pool() { field sharedcost/staff '{.status.monthToDate.period} {.status.monthToDate.total.EUR} {.status.monthToDate.recipients} {.status.conditions[*].type}'; }
      charge 2031-03-03T09:00:00Z
      equal pool "$(pool)" "2031-03 100.000000 2 Ready Synced"
      charge 2031-03-05T10:00:00Z
      equal pool "$(pool)" "2031-03 100.000000 2 Ready Synced"
      has_lines "$(bill 2031-03)" 'blue .* 27\.00' 'green .* 81\.00'
      shared staff 'displayName: Platform team, amount: "200", currency: EUR'
