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
      assert_output() { grep -Eq "$1" "$LOGS/page.txt" || { echo "the page's commands did not print $1:"; cat "$LOGS/page.txt"; exit 1; }; }
      assert_output '^provider-finops +True +True '
      assert_output '^acme +platform-standard +ActivationSucceeded +True +True +tenant +'
      assert_output '^acme-standard +True +True '
      assert_output '^acme +platform-standard +ActivationSucceeded +ActivationSucceeded +ActivationSucceeded +True +True +tenant '
      # Two clock hours, the first prorated: 0.05 and 0.02 each, plus the plan.
      assert_output '^[0-9]{6,} [0-9]{5,} [0-9]{5,}$'
      assert_output '^[0-9]+\.[0-9]{6} EUR$'
      assert_output '^acme-standard +False +MarkedForDeletion$'
      assert_output '^[0-9]+ final rows of 3 Subscriptions, [0-9]{7} micros in all: 0 differences$'
      . "$TEST_DIR/../tenant.sh"
      use_namespace shop
      assert_composed acme
      assert_not_found $TENANTS acme
