# April's 30 fees are 2.00 more than March's. Finance gets the drafts, and approves.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"
      NAMESPACE=finops-operator-system
      kubectl patch costjob month-close -n $NAMESPACE --type=merge \
        -p '{"spec": {"monthClose": {"review": {"holdAbove": {"changePercent": "5", "amount": "1.00"}}}}}'
      at=2031-05-01T06:00:00Z
      "$HARNESS" time $at
      "$HARNESS" costjob $NAMESPACE/charges-hourly $at
      "$HARNESS" costjob $NAMESPACE/month-close $at
      conditions costjob/month-close MonthClosed=True/NoMonthDue DraftsSent=True/DraftsSent
      has_lines "$("$HARNESS" get "$SMTP_MAILBOX/api/v1/search?query=to:finance@platform.example")" \
        '"messages_count":1,' 'Draft statements for April 2031' '"Attachments":1'

      at=2031-05-02T01:00:00Z
      "$HARNESS" time $at
      "$HARNESS" costjob $NAMESPACE/month-close $at
      conditions costjob/month-close MonthClosed=False/CloseBlocked
      has_lines "$(kubectl get events -n $NAMESPACE)" 'NeedsReview \(acme\): The total of account acme is 30.00 EUR, after 28.00 for 2031-03'

      approval=$(kubectl get costjob month-close -n $NAMESPACE -o jsonpath='{.status.monthClose.review.approval}')
      kubectl annotate costjob month-close -n $NAMESPACE "finops.stakater.com/approve-close=$approval"
      "$HARNESS" costjob $NAMESPACE/month-close $at
      conditions costjob/month-close MonthClosed=True/NoMonthDue Delivered=True/AllDelivered
