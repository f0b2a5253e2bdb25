apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -eu
      . ./tenants.sh
      prints "987.65 EUR" as bob bill -n globex
      prints ActualExceeded as bob bill -n globex --forecast
      NAMESPACE=globex ready globex-shop # An exceeded budget deactivates nothing.
      same_as_database bill
      same_as_database bill --forecast
      same_as_database statements default-000001
      same_as_database export --period 2031-03 --format parquet

      uid=$(NAMESPACE=globex subscription globex-shop '{.metadata.uid}')
      for request in "bills?" "bills?forecast=true&" "bills?by=subscription,offering&" "bills?compare=2031-02&" "bills?subscription=acme/acme-platform&" "statements?" "exports?"; do
        hidden_from_alice "globex|$uid|987\.?654321" "${request}period=2031-03"
      done
      # acme-web pays a margin on the usage of workloads in namespace shop.
      hidden_from_alice 'margin|factorMilli|rateMicros|unclaimed|shop' "explanations?subscription=acme/acme-web&period=2031-03-03T09"
      rejected "not found" as alice explain "$uid" 2031-03 -n acme
      rejected "not found" as alice statements default-000002 -n acme

      # The web page's server has only alice's access. It prints its URL once it listens.
      mkfifo "$LOGS/page"
      POSTGRES_CONNECTION_STRING= kubectl finops ui -n acme --as=alice > "$LOGS/page" 2> "$LOGS/page.log" &
      trap "kill $!" EXIT
      read -r page < "$LOGS/page"
      prints '"name":"acme-platform"' "$HARNESS" get "${page%/}$api/bills?forecast=true"
      prints "403 Forbidden" "$HARNESS" get "${page%/}$api/namespaces/globex/bills"
