# Collector pods fail on a missing image, an OpenCost outage and a wrong database
# address. The CostJob reports each failure and recovers once it is fixed.
#
# The controller's clock is ten minutes ahead, so it detects overdue runs
# immediately.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - command: ${HARNESS} controller -- --poll=3s --clock-offset=10m OPERATOR_IMAGE=finops.test/late:1 OPENCOST_CONNECTION_STRING=http://127.0.0.1:1
  - command: kubectl apply -f collectors.yaml
  - command: sh ../miss-schedule.sh allocations charges
