apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      set -e
      sh "$TEST_DIR/footprint.sh" v0.2.0 > "$LOGS/after"
      . "$ASSERTIONS"
      has_lines "$(cat "$LOGS/after")" '/billingaccounts\.finops\.' '/custommeters\.finops\.' '/sharedcosts\.finops\.' '/subscriptionsets\.finops\.' \
        '^vcustommeter-v1alpha1\.kb\.io Fail ' '^vpricebook-v1alpha1\.kb\.io Ignore ' '^vsharedcost-v1alpha1\.kb\.io Ignore '
      # Nothing changes but these additions, and the scope of the webhook for warnings.
      added='(billingaccounts|custommeters|sharedcosts|subscriptionsets)'
      sed -E -e "/\/$added\.finops\.stakater\.com\$/d" -e '/^v(custommeter|pricebook|sharedcost)-v1alpha1\.kb\.io /d' \
        -e "s#\"$added(/status)?\",##g" -e "s#,\"$added(/status)?\"##g" \
        -e '/^warnings\.finops\./ { s/"costjobs",//; s/"scope":"\*"/"scope":"Namespaced"/; }' "$LOGS/after" | diff "$LOGS/before" -
