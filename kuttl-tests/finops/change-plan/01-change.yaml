apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"
      "$HARNESS" time 2031-04-01T03:00:00Z
      kubectl wait subscriptions.finops.stakater.com --all -n acme --for=condition=Active --timeout=240s
      rejected EndDateInPast kubectl patch subscriptions.finops.stakater.com plan -n acme --type=merge -p '{"spec":{"endsAt":"2031-04-01T01:00:00Z"}}'

      # The support add-on requires the old plan, so it must move too.
      rejected WouldNotStart kubectl finops change-plan --from basic --to pro --at 2031-04-16
      change() { kubectl finops change-plan --from basic --to catalogue/pro --from support --to support-pro --at 2031-04-16; }
      summary=$(change 2>&1 >/dev/null)
      echo "$summary"
      echo "$summary" | grep -E '^2031-04 +TOTAL +130.00 EUR +240.00 EUR +110.00 EUR'
      first=$(change)
      echo "$first" | kubectl apply -f -
      test "$(change)" = "$first"
      test "$(echo "$first" | kubectl apply -f - | grep -c unchanged)" = 6
