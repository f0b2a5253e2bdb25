# Subscriptions and Offerings are restored twice under new uids, and each hour is
# billed once. acme-web costs 250000 micros at 09:20 and every hour after that.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
apply:
  - ../../../examples/quickstart
