# March has 744 hours, so an hour of 744 GiB costs the monthly price of one.
#
#   storage  ssd       0.10 + 0.09          = 0.19
#            standard  2 × 372 × 0.04 ÷ 744 = 0.04
#   gpu      A100      2 × 2 × 2.90 × 1.1   = 12.76
#            L4        0.5 × 0.70 × 1.1     = 0.385
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"; NAMESPACE=acme
      has_lines "$(kubectl finops bill --database -n acme --by meter,class -o csv)" \
        '^storage,ssd,EUR,0\.190000' '^storage,standard,EUR,0\.040000' '^gpu,A100,EUR,12\.760000' '^gpu,L4,EUR,0\.385000'
      month='{.status.costs[?(@.granularity=="month")]'
      has_lines "$(subscription storage "$month.current}")" '^230000$'
      has_lines "$(subscription training "$month.breakdown[?(@.name=='gpu')].current}")" '^13145000$'

      explain() { kubectl finops explain --database "acme/$1" "2031-03-03T$2"; }
      has_lines "$(explain storage 10)" '^storage/ssd .*: 0\.090000 EUR$' '^Quantity: 744 GiB-Hours' '^Rate: 0\.09 EUR'
      has_lines "$(explain training 09)" '^acme/infer .* 0\.5 +0\.385000 EUR$' '^payments/ledger-0/.* 0\.031000 EUR$'
      has_lines "$(explain training 10)" '^payments/ledger-0/.* 0\.035000 EUR$'

      # The database costs 10 micros a second until the edit was recorded, and 30 from then on.
      before=$("$PSQL" "$DSN" -XAtq -c "
        SELECT floor(extract(epoch FROM min(valid_from) - '2031-03-03T09:00:00Z')) FROM subscriptions
         WHERE name = 'database' AND spec #>> '{quantities,0,value}' = '30'")
      test "$before" -ge 900
      after=$((3600 - before))
      has_lines "$(explain database 09)" " $before +10 " " $after +30 " "^Total: 0\.$(printf %06d $((10 * before + 30 * after))) EUR$"
      has_lines "$(explain database 10)" '^Total: 0\.108000 EUR$'

      has_lines "$(kubectl finops unbilled --database)" '^acme +gpu/T4 +NoRate +1\.00 ' '^lab +gpu/L4 +NoSubscription +1\.00 +0\.70 EUR'
      kubectl finops verify --database --strict
