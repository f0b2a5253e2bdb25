# A deletion drops the pool of April. March keeps its own, also on the statements.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      has_lines "$(kubectl delete sharedcost staff 2>&1)" 'MonthKeepsTerms: 2031-03 .*applies-from=2031-03/2' 'PoolDropped: .*spec.until: 2031-04'
      has_lines "$(bill 2031-04)" 'blue .* 1\.00'
      kubectl finops close --database --period 2031-03 --issuer Platform
      has_lines "$(kubectl finops statements --database default-000001)" 'shared .* 100\.00$' 'TOTAL +128\.00$'
      has_lines "$(kubectl finops statements --database default-000002)" 'shared .* 300\.00$' 'TOTAL +384\.00$'
      has_lines "$(kubectl finops statements --database default-000001 -o json)" '"Platform team"'
      equal "events for vanished objects" "$(kubectl get events -n default --field-selector reason=SharedCostVanished -o name)" ""
