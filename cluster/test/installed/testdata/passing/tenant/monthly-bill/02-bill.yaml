# The Subscription starts at 08:20, so three fees of 2.50 are due by 12:00. Without
# the simulated clock, the plugin would show another month.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - command: ${HARNESS} time 2031-03-03T11:30:00Z
  - command: ${HARNESS} next-hour
  - script: kubectl finops bill --database | grep 'plan .* 7\.50'
