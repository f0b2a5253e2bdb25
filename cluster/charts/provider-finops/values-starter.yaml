# A first installation: its own PostgreSQL, example prices, and a Subscription in every namespace.
# Add the source of usage, with one of:
#   --set prometheus.url=http://prometheus-operated.monitoring:9090
#   --set opencost.enabled=true,opencost.url=http://opencost.opencost:9003
postgresql:
  enabled: true
opencost:
  enabled: false
examples:
  meters: true
  prices: true
billAllNamespaces:
  enabled: true
billingAPI:
  enabled: true
collectAfterInstall: true
costJobs:
  monthClose:
    # Closing a month is permanent. To turn it on, also set monthClose.issuer.name, or add
    # values-month-close.yaml, which mails drafts to a reviewer.
    enabled: false
    spec:
      monthClose:
        issuer: {name: ""}
        review:
          holdAbove: {changePercent: "50", amount: "500.00"} # Both must be exceeded.
