# Shell functions for the steps of this test case.

run() { "$HARNESS" costjob "finops-operator-system/$1-hourly"; }

close_march() { kubectl finops close --database --period 2031-03 --grace 0s "$@"; }

# final_in_march NAME MICROS checks the sum of a Subscription's final charges.
final_in_march() {
  has_lines "$("$PSQL" "$DSN" -XAtq -c "
    SELECT sum(amount_micros) FROM subscription_charges c
      JOIN subscriptions s ON s.cluster_id = c.cluster_id AND s.id = c.subscription_version_id
     WHERE s.name = '$1' AND finalized AND window_start < '2031-04-01T00:00:00Z'")" "^$2\$"
}

# Only the Subscription that needs Prometheus lacks the last hour, and that blocks the close.
last_hour_waits() {
  run charges
  final_in_march usage 2500000    # 744 × 0.10 ÷ 744 + 6000 × 0.0004
  final_in_march database 3000000 # 2 × 10 × 0.15
  rejected ChargesNotFinal close_march
}

# query_timeout DURATION sets the meter CostJob's timeout and waits for its CronJob.
query_timeout() {
  kubectl patch costjob meters-hourly -n finops-operator-system --type=merge -p "{\"spec\":{\"httpClientTimeout\":\"$1\"}}"
  kubectl wait cronjob meters-hourly-cronjob -n finops-operator-system --timeout=240s \
    --for="jsonpath={.spec.jobTemplate.spec.template.spec.containers[0].env[?(@.name=='HTTP_CLIENT_TIMEOUT')].value}=$1"
}
