# Test cases for "promtool test rules", with hourly CostJobs. Each check lists every
# firing alert. Samples are five minutes apart; "0x11" is an hour of zeros.
rule_files: [rules.json]
evaluation_interval: 5m
tests:
  - name: a healthy installation with old incidents never alerts
    interval: 5m
    input_series:
      - &up {series: 'up{job="finops-operator-controller-manager-metrics-service"}', values: 1x96}
      - &database {series: finops_allocation_doubtful_hours, values: 0x96}
      - {series: 'finops_costjob_last_success_timestamp_seconds{name="a"}', values: 0x11 3600x11 7200x11 10800x12}
      - {series: 'finops_costjob_consecutive_failures{name="a"}', values: 0x11 1 0x35}
      - {series: 'finops_charge_watermark_lag_seconds', values: 7200x48}
      - {series: 'finops_allocation_gap_hours', values: 0x11 1x11 0x24}
      - {series: 'finops_allocation_overdue_hours', values: 0x48}
      - {series: 'finops_allocation_incomplete_hours{reason="missed"}', values: 3x48}
      - {series: 'finops_allocation_unbilled_gpu_rows_total', values: 3x48}
      - {series: 'finops_allocation_late_change_total', values: 3x48}
      - {series: 'finops_subscriptions_settled_missing_total', values: 3x48}
      - {series: 'finops_subscriptions_missing', values: 0x48}
      - {series: 'finops_subscriptions_charges_parked', values: 0x48}
      - {series: 'finops_subscriptions_waiting_release{gate="minPeriods"}', values: 1x48}
      - {series: 'finops_mirror_errors_total', values: 1x11 2x36}
      - {series: 'finops_custom_meter_lagging_hours', values: 0x11 1x11 0x24}
      - {series: 'finops_custom_meter_incomplete_hours', values: 3x48}
      - {series: 'finops_custom_meter_unbilled_quantity{reason="NoSubscription"}', values: 5x48}
      - {series: 'finops_usage_unrated_ratio', values: 0x48}
      - {series: 'finops_usage_unclaimed_ratio', values: 0.3x48}
    promql_expr_test:
      - expr: count(count_over_time(ALERTS{alertstate="firing"}[8h]))
        eval_time: 4h
        exp_samples: []
  - name: an accrued fee reaches a threshold before it is billed
    interval: 1m
    input_series:
      - {series: 'finops_account_month_to_date_amount{account="acme", currency="EUR"}', values: 0x30}
      - {series: 'finops_account_budget_cost_amount{account="acme", currency="EUR"}', values: 90x30}
      - {series: 'finops_account_budget_threshold_amount{account="acme", currency="EUR", percent="80"}', values: 80x30}
    alert_rule_test:
      - alertname: "FinOpsBudgetThresholdReached"
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, account: acme, currency: EUR, percent: "80"}
            exp_annotations: {summary: "Account acme has reached 80% of its monthly budget, with 90.00 EUR."}
  - name: budget alerts name the account once, survive a change of leader and end with the month
    interval: 1m
    input_series: # Pod a stops after 30 minutes, pod b starts 8 minutes later, and the month ends after 90.
      - {series: 'up{job="finops-operator-controller-manager-metrics-service"}', values: 1x120}
      - {series: finops_allocation_doubtful_hours, values: 0x120}
      - {series: 'finops_account_month_to_date_amount{account="acme", currency="EUR", namespace="finops", pod="a"}', values: 79.999999x9 80x19 stale}
      - {series: 'finops_account_month_to_date_amount{account="acme", currency="EUR", namespace="finops", pod="b"}', values: _x38 80x51 0x30}
      - {series: 'finops_account_month_to_date_amount{account="acme", currency="USD", namespace="finops", pod="b"}', values: 500x120}
      - {series: 'finops_account_month_to_date_amount{account="namespace/acme", currency="EUR"}', values: 500x120}
      - {series: 'finops_account_budget_threshold_amount{account="acme", currency="EUR", percent="80", pod="a"}', values: 80x60 stale}
      - {series: 'finops_account_budget_threshold_amount{account="acme", currency="EUR", percent="80", pod="b"}', values: _x38 80x82}
      - {series: 'finops_account_budget_threshold_amount{account="acme", currency="EUR", percent="100", pod="b"}', values: 100x120}
      - {series: 'finops_account_budget_amount{account="acme", currency="EUR"}', values: 100x120}
      - {series: 'finops_account_forecast_amount{account="acme", currency="EUR"}', values: 120x89 100x30}
      - series: finops_subscription_budget_amount{account="namespace/labs", subscription_namespace="labs", subscription="web", currency="EUR", namespace="finops"}
        values: 10x120
      - series: finops_subscription_month_to_date_amount{account="namespace/labs", subscription_namespace="labs", subscription="web", currency="EUR", namespace="finops"}
        values: 10x9 11.25x79 0x30
      - series: finops_subscription_forecast_amount{account="namespace/labs", subscription_namespace="labs", subscription="web", currency="EUR", namespace="finops"}
        values: 30x89 10x30
      - {series: 'finops_account_metrics_omitted{kind="account", state="no_budget"}', values: 7x120}
      - {series: finops_account_metrics_available, values: 1x89 0 1x29}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 5m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 110m, exp_samples: []}
    alert_rule_test:
      - alertname: "FinOpsBudgetThresholdReached"
        eval_time: 35m
        exp_alerts: &threshold
          - exp_labels: {severity: warning, account: acme, currency: EUR, percent: "80"}
            exp_annotations: {summary: "Account acme has reached 80% of its monthly budget, with 80.00 EUR."}
      - {alertname: "FinOpsBudgetThresholdReached", eval_time: 55m, exp_alerts: *threshold}
      - {alertname: "FinOpsBudgetForecastExceeded", eval_time: 55m}
      - alertname: "FinOpsBudgetForecastExceeded"
        eval_time: 70m
        exp_alerts:
          - exp_labels: {severity: info, account: acme, currency: EUR}
            exp_annotations: {summary: "Account acme is forecast to exceed its monthly budget, with 120.00 EUR."}
      - alertname: "FinOpsSubscriptionBudgetExceeded"
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, account: namespace/labs, subscription_namespace: labs, subscription: web, currency: EUR}
            exp_annotations: {summary: "Subscription labs/web has exceeded its monthly budget, with 11.25 EUR."}
      - alertname: "FinOpsSubscriptionBudgetForecastExceeded"
        eval_time: 70m
        exp_alerts:
          - exp_labels: {severity: info, account: namespace/labs, subscription_namespace: labs, subscription: web, currency: EUR}
            exp_annotations: {summary: "Subscription labs/web is forecast to exceed its monthly budget, with 30.00 EUR."}
  - name: budgets have no metrics
    interval: 5m
    input_series:
      - *up
      - *database
      - {series: 'finops_account_metrics_omitted{kind="account", state="over_threshold"}', values: 1x12}
      - {series: finops_account_metrics_available, values: 0x12}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="FinOpsBudgetsOmitted"}', value: 1}
          - {labels: '{alertname="FinOpsBudgetsUnchecked"}', value: 1}
  - name: the controller is down
    interval: 5m
    input_series:
      - {series: 'up{job="finops-operator-controller-manager-metrics-service"}', values: 0x12}
    promql_expr_test:
      - expr: &firing count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="FinOpsControllerDown"}', value: 1}
  - name: the database is down
    interval: 5m
    input_series:
      - {series: 'up{job="finops-operator-controller-manager-metrics-service"}', values: 1x12}
      - {series: 'finops_mirror_errors_total', values: 0+1x12}
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples: []
      - expr: *firing
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="FinOpsDatabaseUnavailable"}', value: 1}
          - {labels: '{alertname="FinOpsMirrorErrors"}', value: 1}
  - name: the collectors stop
    interval: 5m
    input_series:
      - *up
      - *database
      - {series: 'finops_costjob_last_success_timestamp_seconds{name="a"}', values: 0x48}
      - {series: 'finops_costjob_consecutive_failures{name="a"}', values: 0x11 1x11 2x24}
      - {series: 'finops_costjob_consecutive_failures{name="b"}', values: 0x48}
      - {series: 'finops_allocation_gap_hours', values: 0x11 1x36}
      - {series: 'finops_charge_watermark_lag_seconds', values: 3600+300x48}
    promql_expr_test:
      - expr: *firing
        eval_time: 115m
        exp_samples: []
      - expr: *firing
        eval_time: 150m
        exp_samples:
          - {labels: '{alertname="FinOpsCostJobFailing"}', value: 1}
          - {labels: '{alertname="FinOpsCostJobStale"}', value: 1}
          - {labels: '{alertname="FinOpsCostJobNeverSucceeded"}', value: 1}
      - expr: *firing
        eval_time: 4h
        exp_samples:
          - {labels: '{alertname="FinOpsCostJobFailing"}', value: 1}
          - {labels: '{alertname="FinOpsCostJobStale"}', value: 1}
          - {labels: '{alertname="FinOpsCostJobNeverSucceeded"}', value: 1}
          - {labels: '{alertname="FinOpsAllocationGap"}', value: 1}
          - {labels: '{alertname="FinOpsChargesBehind"}', value: 1}
  - name: a month is blocked, and then overdue
    interval: 5m
    input_series:
      - *up
      - *database
      - {series: 'finops_month_close_blockers{name="close", reason="HoursMissing"}', values: 2x48}
      - {series: 'finops_month_close_deadline_timestamp_seconds{name="close"}', values: 7200x48}
      - {series: 'finops_month_close_deliveries{name="close", state="failed"}', values: 0x48}
    promql_expr_test:
      - expr: count by (alertname, reason) (ALERTS{alertstate="firing"})
        eval_time: 3h
        exp_samples:
          - {labels: '{alertname="FinOpsMonthCloseBlocked", reason="HoursMissing"}', value: 1}
      - expr: *firing
        eval_time: 190m
        exp_samples:
          - {labels: '{alertname="FinOpsMonthCloseBlocked"}', value: 1}
          - {labels: '{alertname="FinOpsMonthCloseOverdue"}', value: 1}
  - name: drafts fail, and totals are held before and after the month is due
    interval: 5m
    input_series:
      - *up
      - *database
      - {series: 'finops_month_close_failed_drafts{name="close"}', values: 1x12 0x24}
      - {series: 'finops_month_close_held_totals{name="close"}', values: 2x36}
      - {series: 'finops_month_close_blockers{name="close", reason="NeedsReview"}', values: _x24 2x12}
    promql_expr_test:
      - expr: *firing
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="FinOpsMonthCloseNeedsReview"}', value: 1}
          - {labels: '{alertname="FinOpsDraftsFailed"}', value: 1}
      - expr: *firing
        eval_time: 3h
        exp_samples:
          - {labels: '{alertname="FinOpsMonthCloseBlocked"}', value: 1}
  - name: a close has warnings for a day, and its deliveries fail or never end
    interval: 5m
    input_series:
      - *up
      - *database
      - {series: 'finops_month_close_warnings{name="close", period="2027-01", reason="UsageUnbilled"}', values: 1x300}
      - {series: 'finops_month_close_deliveries{name="close", state="failed"}', values: 1x36 0x12}
      - {series: 'finops_month_close_deliveries{name="close", state="pending"}', values: 1x36 0x12}
    promql_expr_test:
      - expr: *firing
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="FinOpsMonthCloseWarnings"}', value: 1}
          - {labels: '{alertname="FinOpsDeliveriesFailed"}', value: 1}
      - expr: *firing
        eval_time: 3h
        exp_samples:
          - {labels: '{alertname="FinOpsMonthCloseWarnings"}', value: 1}
          - {labels: '{alertname="FinOpsDeliveriesFailed"}', value: 1}
          - {labels: '{alertname="FinOpsDeliveriesPending"}', value: 1}
      - expr: ALERTS{alertname=~"FinOpsMonthClose.*|FinOpsDeliveries.*"}
        eval_time: 25h
        exp_samples: []
  - name: Subscriptions are not charged, as reported by two replicas
    interval: 5m
    input_series:
      - *up
      - *database
      - {series: 'finops_subscriptions_charges_parked{pod="a"}', values: 1x24}
      - {series: 'finops_subscriptions_charges_parked{pod="b"}', values: 1x24}
      - {series: 'finops_subscriptions_missing{state="vanished"}', values: 1x24}
      - {series: 'finops_subscriptions_waiting_release{gate="error"}', values: 1x24}
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="FinOpsChargesParked"}', value: 1}
          - {labels: '{alertname="FinOpsSubscriptionsMissing"}', value: 1}
      - expr: *firing
        eval_time: 2h
        exp_samples:
          - {labels: '{alertname="FinOpsChargesParked"}', value: 1}
          - {labels: '{alertname="FinOpsSubscriptionsMissing"}', value: 1}
          - {labels: '{alertname="FinOpsReleaseBlocked"}', value: 1}
  - name: a shared cost has no recipients, and another waits briefly for its meter
    interval: 5m
    input_series:
      - *up
      - *database
      - {series: 'finops_shared_cost_problems{shared_cost="a",reason="NoRecipients"}', values: 1x12}
      - {series: 'finops_shared_cost_problems{shared_cost="b",reason="CustomMeterNotFound"}', values: 1 1 stale}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="FinOpsSharedCostNotBilled"}', value: 1}
  - name: usage is doubtful or unbilled
    interval: 5m
    input_series:
      - {series: 'up{job="finops-operator-controller-manager-metrics-service"}', values: 1x48}
      - {series: 'finops_allocation_doubtful_hours', values: 1x11 0x36}
      - {series: 'finops_allocation_overdue_hours', values: 1x11 0x36}
      - {series: 'finops_usage_unrated_ratio{meter="gpuHour"}', values: 0.01x48}
      - {series: 'finops_usage_unclaimed_ratio{meter="cpuHour"}', values: 0.6x48}
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="FinOpsHoursDoubtful"}', value: 1}
          - {labels: '{alertname="FinOpsHoursOverdue"}', value: 1}
      - expr: *firing
        eval_time: 4h
        exp_samples:
          - {labels: '{alertname="FinOpsUsageUnrated"}', value: 1}
          - {labels: '{alertname="FinOpsUsageUnclaimed"}', value: 1}
  - name: one custom meter fails and another is doubtful
    interval: 5m
    input_series:
      - *up
      - *database
      - {series: 'finops_custom_meter_failed_hours{meter="a"}', values: 1x48}
      - {series: 'finops_custom_meter_doubtful_hours{meter="a"}', values: 0x48}
      - {series: 'finops_custom_meter_failed_hours{meter="b"}', values: 0x48}
      - {series: 'finops_custom_meter_doubtful_hours{meter="b"}', values: 1x11 0x36}
      - {series: 'finops_custom_meter_lagging_hours{meter="a"}', values: 1x48}
      - {series: 'finops_custom_meter_incomplete_hours{meter="b"}', values: 0x11 1x36}
      - {series: 'finops_custom_meter_unbilled_quantity{meter="b",reason="NoRate"}', values: _x12 2x36}
    promql_expr_test:
      - expr: *firing
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="FinOpsMeterFailing"}', value: 2}
      - expr: *firing
        eval_time: 3h
        exp_samples:
          - {labels: '{alertname="FinOpsMeterFailing"}', value: 1}
          - {labels: '{alertname="FinOpsMeterBehind"}', value: 1}
          - {labels: '{alertname="FinOpsMeterHoursIncomplete"}', value: 1}
          - {labels: '{alertname="FinOpsMeterUsageUnbilled"}', value: 1}
  - name: totals grow after an hour, one of them while the pod is replaced
    interval: 5m
    input_series:
      - *up
      - *database
      - {series: 'finops_allocation_incomplete_hours{pod="a"}', values: 3x11}
      - {series: 'finops_allocation_incomplete_hours{pod="b"}', values: _x12 4x84}
      - {series: 'finops_allocation_unbilled_gpu_rows_total', values: 0x11 5x84}
      - {series: 'finops_allocation_late_change_total', values: 0x11 5x84}
      - {series: 'finops_subscriptions_settled_missing_total', values: 0x11 1x84}
    promql_expr_test:
      - expr: *firing
        eval_time: 55m
        exp_samples: []
      - expr: *firing
        eval_time: 2h
        exp_samples:
          - {labels: '{alertname="FinOpsHoursIncomplete"}', value: 1}
          - {labels: '{alertname="FinOpsGPUsUnbilled"}', value: 1}
          - {labels: '{alertname="FinOpsLateUsageChanges"}', value: 1}
          - {labels: '{alertname="FinOpsSubscriptionsSettledMissing"}', value: 1}
      - expr: *firing
        eval_time: 8h
        exp_samples: []
