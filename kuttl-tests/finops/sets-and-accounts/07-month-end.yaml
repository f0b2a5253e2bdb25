# March has ended. An edit applies to it only with the annotation.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/helpers.sh"
      "$HARNESS" time 2031-04-01T09:00:00Z
      kubectl patch billingaccount acme --type=merge -p '{"spec":{"discounts":[{"id":"new","percent":"10"}]}}' 2>&1 |
        grep 'MonthKeepsTerms.*2031-03 has ended.*finops.stakater.com/applies-from=2031-03$'
      rejected 'must be a month such as' kubectl annotate billingaccount acme finops.stakater.com/applies-from=March
      kubectl annotate billingaccount acme finops.stakater.com/applies-from=2031-03 > "$LOGS/annotate" 2>&1
      equal "warnings about the month" "$(grep -c MonthKeepsTerms "$LOGS/annotate")" 0
