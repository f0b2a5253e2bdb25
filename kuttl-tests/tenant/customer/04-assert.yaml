# One statement has acme's plan, pods and bucket: 12.50 USD at 0.92, plus 10%.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
timeout: 30
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      sql() { "$PSQL" "$DSN" -Atc "$1"; }
      statement=$(kubectl finops statements --database "$(sql "SELECT number FROM statements WHERE account = 'acme'")")
      has_lines "$statement" 'acme-standard .* subscription .* hours +0\.40 ' 'acme-standard .* cpuHour ' 'acme-cloud .* Object Storage .* 12\.65$'
      assert_equal "cloud lines" 12650000 "$(sql "SELECT exact_micros FROM statement_lines WHERE kind = 'cloud'")"
