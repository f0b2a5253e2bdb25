# The CPU rate doubles during hour 11. Two hours later both CostJobs run
# concurrently.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      "$HARNESS" time 2031-03-03T11:30:00Z
      kubectl patch pricebooks.finops.stakater.com tariff-2026 -n finops-operator-system --type=merge -p '{"spec":{"rates":{"cpuHour":"0.062"}}}'
      kubectl wait pricebooks.finops.stakater.com/tariff-2026 -n finops-operator-system --for=jsonpath='{.status.activePricing.CPU}'=0.062 --timeout=240s
      at=2031-03-03T12:00:00Z
      "$HARNESS" time $at
      "$HARNESS" costjob finops-operator-system/allocations-hourly $at
      "$HARNESS" costjob finops-operator-system/charges-hourly $at
      at=2031-03-03T13:00:00Z
      "$HARNESS" time $at
      "$HARNESS" costjob finops-operator-system/allocations-hourly $at
      "$HARNESS" costjob finops-operator-system/charges-hourly $at & one=$!
      "$HARNESS" costjob finops-operator-system/charges-again $at & two=$!
      wait $one
      wait $two
