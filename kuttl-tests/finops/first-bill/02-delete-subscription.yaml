# At half past twelve the tenant deletes the web shop.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - command: ${HARNESS} time 2031-03-03T12:30:00Z
  - command: kubectl delete subscriptions.finops.stakater.com acme-web -n acme --wait=false
