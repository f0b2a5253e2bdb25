# Starter values for the unattended close. Edit a copy, and pass it with --values.
costJobs:
  monthClose:
    enabled: true
    spec:
      interval: 1h
      monthClose:
        issuer: {name: Platform team, email: billing@platform.example}
        numberPrefix: INV
        review:
          to: [finance@platform.example] # Gets the drafts when the grace period begins.
          holdAbove: {changePercent: "50", amount: "500.00"} # Both must be exceeded.
        delivery:
          mail:
            host: smtp.platform.example
            from: billing@platform.example
            credentialsSecret: billing-smtp # username and password
