# The hour from 09:00 is billed in full, although its first collection fails.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - command: ${HARNESS} time 2031-03-03T10:00:05Z
  - command: ${HARNESS} prometheus down
  - script: '! "$HARNESS" costjob finops-operator-system/meters-hourly'
  - command: ${HARNESS} prometheus up
  - command: ${HARNESS} next-hour
  - script: |
      set -e
      kubectl finops meter try -f "$EXAMPLES/meters/storage.yaml" --period 2031-03-03T09 | grep 'acme .*ssd .*744'
      bill=$(kubectl finops bill --database --period 2031-03-03T09 --by meter -o csv)
      echo "$bill"
      echo "$bill" | grep '^cpu,.*0\.062000'              # 2 × 0.031
      echo "$bill" | grep '^api-calls,.*2\.400000'        # 6000 × 0.0004
      echo "$bill" | grep '^storage,.*0\.100000'          # 744 × 0.10 ÷ 744
      echo "$bill" | grep '^database-storage,.*0\.013440' # 50 × 0.20 ÷ 744
