# Both hours are billed: 0.20 for storage, 4.80 for calls and 3.00 for the database.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"; NAMESPACE=acme
      . ./checks.sh
      "$HARNESS" prometheus load late-series.txt
      run meters
      run charges
      final_in_march usage 5000000
      close_march --issuer Platform
      has_lines "$(kubectl finops statements --database default-000001)" \
        'storage/ssd .* 1488 .* 0\.20$' 'api-calls .*4\.80$' 'database-storage .*3\.00$' 'TOTAL +8\.00$'
      has_lines "$(kubectl finops export --database --period 2031-03)" '^,0\.200000,.*storage of catalogue/usage, class ssd.*default-000001.*/storage/ssd,.*x_Class'
      kubectl finops verify --database --strict
