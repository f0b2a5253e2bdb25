# Active since March 3, each Subscription owes the 28 fees of March 4 to 31.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$ASSERTIONS"
      mailbox() { "$HARNESS" get "$SMTP_MAILBOX/api/v1/search?query=to:$1"; }
      has_lines "$(mailbox billing@acme.example)" '"total":2,' '"messages_count":1,' 'Statement INV-000001 for March 2031 from Platform team' 'Acme GmbH' 'Total: 28.00 EUR'
      has_lines "$(mailbox lead@labs.example)" '"messages_count":1,' 'Statement INV-000002 ' '"Attachments":1'
      folder=$S3_FILES/kubernetes/default/2031-03
      "$HARNESS" get "$folder/statements/INV-000002.pdf" | grep -aq '%PDF-'
      has_lines "$("$HARNESS" get "$folder/focus.csv")" BilledCost INV-000001 INV-000002
      if grep -rqF --include='*month-close*' "$DELIVERY_PASSWORD" "$LOGS"; then echo "a log has the password"; exit 1; fi
