# Closes each month a day after its end, which cannot be undone. It then stores the
# statements and the FOCUS export in a bucket, and mails each account its statement.
# Finance gets the drafts first, and must approve a total that jumps.
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata:
  name: month-close
  namespace: finops-operator-system
  annotations:
    finops.stakater.com/service-account: finops-operator-close-runner
spec:
  type: MonthClose
  interval: 1h
  monthClose:
    issuer:
      name: Platform team
      address: [1 Main Street, 10115 Berlin]
      email: billing@platform.example
    numberPrefix: INV
    review:
      to: [finance@platform.example] # Gets the drafts when the grace period begins.
      holdAbove: {changePercent: "50", amount: "500.00"} # Both must be exceeded.
    delivery:
      s3:
        endpoint: https://s3.platform.example
        bucket: billing
        prefix: kubernetes
        credentialsSecret: billing-bucket # AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY
      mail:
        host: smtp.platform.example
        from: billing@platform.example
        credentialsSecret: billing-smtp # username and password
        namespaces: # Those without a BillingAccount.
          - {name: labs, to: [lead@labs.example]}
