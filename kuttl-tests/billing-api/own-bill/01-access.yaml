apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . ./tenants.sh
      for resource in bills statements exports explanations impacts; do
        rejected Forbidden kubectl get --raw "$api/namespaces/globex/$resource" --as=alice
      done
      rejected forbidden as alice bill -A
      rejected finops-operator-billing-margins-role as alice margin
      kubectl create clusterrolebinding margins --clusterrole=finops-operator-billing-margins-role --user=olga
      rejected forbidden as alice bill -n acme,globex
      rejected forbidden as alice bill --account absent
      rejected 'BillingAccount "absent" not found' kubectl get --raw "$api/billingaccounts/absent/bills"
      rejected "not found" as alice impact globex/globex-shop -n acme
      rejected '(BadRequest): parameter "period"' kubectl get --raw "$api/namespaces/acme/bills?period=March" --as=alice
      prints "401 Unauthorized" "$HARNESS" get --header=X-Remote-User:admin --header=X-Remote-Group:system:masters "$BILLING_API$api/bills"

      same_as_database impact acme/acme-web
      hidden_from_alice 'globex|987654321' "impacts?subscription=acme/acme-platform"
      prints "Margin for" as olga margin
      prints "api,ok," as alice doctor -n acme -o csv
