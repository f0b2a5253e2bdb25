# Remove the clock offset and wait for scheduled runs.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - command: ${HARNESS} controller
  - command: kubectl apply -f ../every-minute.yaml
  # With the usage already collected, the first charge run can release the Subscription.
  - command: sh ../miss-schedule.sh allocations
