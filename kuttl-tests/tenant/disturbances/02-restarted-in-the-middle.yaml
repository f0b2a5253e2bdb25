apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . "$TEST_DIR/../tenant.sh"; use_namespace shop
      for n in 1 2 3 4 5 6; do
        kubectl create namespace "team-$n"
        printf '{"apiVersion":"platform.example.org/v1","kind":"Tenant","metadata":{"name":"acme","namespace":"%s"},"spec":{"team":"%s","plan":"standard","addOns":{"backup":true,"audit":true}}}' "team-$n" "team-$n" | kubectl apply -f -
        test $((n % 2)) = 1 || "$HARNESS" time +1s
      done
    timeout: 120
