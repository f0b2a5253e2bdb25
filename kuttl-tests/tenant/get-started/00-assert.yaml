# Check the output that the guide shows.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get subscriptions.finops.stakater.com,tenants.platform.example.org -A -o yaml
  - type: command
    command: cat ${LOGS}/page.txt
commands:
  - script: |
      set -e
      seen() { grep -Eq "$1" "$LOGS/page.txt" || { echo "the page's commands did not print $1:"; cat "$LOGS/page.txt"; exit 1; }; }
      seen '^provider-finops +True +True '
      seen '^acme +platform-standard +ActivationSucceeded +True +True +tenant +'
      seen '^acme-standard +True +True '
      seen '^acme +platform-standard +ActivationSucceeded +ActivationSucceeded +ActivationSucceeded +True +True +tenant '
      # Two clock hours, the first prorated: 0.05 and 0.02 each, plus the plan.
      seen '^[0-9]{6,} [0-9]{5,} [0-9]{5,}$'
      seen '^[0-9]+\.[0-9]{6} EUR$'
      seen '^acme-standard +False +MarkedForDeletion$'
      seen '^[0-9]+ final rows of 3 Subscriptions, [0-9]{7} micros in all: 0 differences$'
      . "$TEST_DIR/../tenant.sh"
      at shop
      composed acme
      gone $TENANTS acme
