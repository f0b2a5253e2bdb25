apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: . "$ASSERTIONS"; has_lines "$(kubectl finops cloud-costs list --database)" 'cloud-bill \(retired\) +2031-03 .* USD 112.5 +USD 0.92'
