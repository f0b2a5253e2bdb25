. "$TEST_DIR/../tenant.sh"
use_namespace studio

CUSTOMERS=customers.platform.example.org

# customer JSONPATH prints a field of the Customer globex.
customer() { kubectl get $CUSTOMERS globex -o "jsonpath=$1"; }

# second NAME FIELD prints a time in the status of a Subscription, in seconds after 22:00.
second() { echo $(($(date -ud "$(subscription "globex-$1" "{.status.$2}")" +%s) - $(date -ud 2031-03-31T22:00:00Z +%s))); }

# decimal MICROS prints an amount as an account's status does.
decimal() { printf '%d.%06d' $(($1 / 1000000)) $(($1 % 1000000)); }

# bucket JSONPATH prints a field of all Buckets.
bucket() { kubectl get buckets.s3.aws.m.upbound.io -A -o "jsonpath={range .items[*]}$1{end}"; }
