# Delete four Tenants: in the background, in the foreground, with the namespace,
# and followed by recreation. Billing stops immediately, and the Subscriptions
# remain until their charges are final.
#
# This test case advances the clock, so it needs "harness e2e".
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      . "$TEST_DIR/../prepare.sh"
      for team in one two three four; do
        kubectl create namespace "$team"
        printf '{"apiVersion":"platform.example.org/v1","kind":"Tenant","metadata":{"name":"acme","namespace":"%s"},"spec":{"team":"%s","plan":"standard","addOns":{"backup":true,"audit":true}}}' "$team" "$team" | kubectl apply -f -
      done
    timeout: 180
