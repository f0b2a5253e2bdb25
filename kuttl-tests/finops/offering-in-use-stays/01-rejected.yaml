# The rejection lists each kind of dependent, also in a dry run.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      rejected() {
        if output=$(kubectl delete offerings.finops.stakater.com "$@" -n catalogue --wait=false 2>&1); then echo "accepted: $*"; exit 1; fi
        case "$output" in *"$want_text"*) ;; *) printf 'want: %s\ngot:  %s\n' "$want_text" "$output"; exit 1 ;; esac
      }
      want_text='DependentSubscriptionsExist: offering catalogue/managed-web is still referenced by subscriptions acme/acme-web'
      rejected managed-web
      rejected managed-web --dry-run=server
      want_text='DependentOfferingsExist: offering catalogue/addon-base is still required by dependent resources catalogue/addon-extra'
      rejected addon-base
