# Scheduled CronJobs collect usage, charge it and release a deleted Subscription
# without help from the harness.
#
# Only a completed hour can be finalized, so the clock runs an hour behind until
# the Subscription is deleted.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - command: ${HARNESS} controller -- --clock-offset=-1h
apply:
  - ../../../examples/quickstart/00-namespaces.yaml
  - ../../../examples/quickstart/10-provider.yaml
  - ../../../examples/quickstart/20-pricebook.yaml
  - ../../../examples/quickstart/30-offerings.yaml
  - ../../../examples/quickstart/40-subscriptions.yaml
