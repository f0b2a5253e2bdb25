{{/*
The alert rules. Thresholds scale with the longer CostJob interval, in hours.

Replicas report the same values, hence max(). Totals that are read from the database
are compared across pods, because increase() misses a change during a restart.
Budget alerts look back 15 minutes, so that a restart does not resolve and repeat them.
*/}}
{{- define "finops.alerts" -}}
{{- $hours := 1 }}
{{- range .Values.costJobs }}
  {{- if hasSuffix "h" .spec.interval }}{{ $hours = max $hours (trimSuffix "h" .spec.interval) }}{{ end }}
{{- end }}
- alert: FinOpsControllerDown
  expr: absent(up{job="finops-operator-controller-manager-metrics-service"} == 1)
  for: 15m
  labels: {severity: critical}
  annotations:
    summary: The controller cannot be scraped. Subscriptions may not be activated or deactivated.
- alert: FinOpsDatabaseUnavailable
  expr: absent(finops_allocation_doubtful_hours) and on () up{job="finops-operator-controller-manager-metrics-service"} == 1
  for: 15m
  labels: {severity: critical}
  annotations:
    summary: The controller cannot read the database, so most billing alerts cannot fire.
- alert: FinOpsMirrorErrors
  expr: sum by (kind) (increase(finops_mirror_errors_total[20m])) > 0
  for: 30m
  labels: {severity: warning}
  annotations:
    summary: Object changes are not being recorded in the database. Check the controller log.
- alert: FinOpsCostJobFailing
  expr: max by (namespace, name) (finops_costjob_consecutive_failures) >= 2
  for: 5m
  labels: {severity: warning}
  annotations:
    summary: A collector keeps failing. Check status.executionHistory of the CostJob.
- alert: FinOpsCostJobStale
  expr: time() - max by (namespace, name) (finops_costjob_last_success_timestamp_seconds) > {{ mul 2 $hours }} * 3600
  for: 15m
  labels: {severity: warning}
  annotations:
    summary: A collector has not succeeded for two intervals. Check its CronJob and pods.
- alert: FinOpsCostJobNeverSucceeded
  expr: max by (namespace, name) (finops_costjob_consecutive_failures unless finops_costjob_last_success_timestamp_seconds)
  for: {{ mul 2 $hours }}h
  labels: {severity: warning}
  annotations:
    summary: A collector has never succeeded. Check its CronJob and pods.
- alert: FinOpsMonthCloseBlocked
  expr: max by (namespace, name, reason) (finops_month_close_blockers) > 0
  for: 15m
  labels: {severity: warning}
  annotations:
    summary: A month that is due cannot be closed. Check the MonthClosed condition of the CostJob.
- alert: FinOpsMonthCloseOverdue
  expr: time() > max by (namespace, name) (finops_month_close_deadline_timestamp_seconds)
  for: 1h
  labels: {severity: critical}
  annotations:
    summary: A month is still open after its grace period. Check the conditions and pods of the CostJob.
- alert: FinOpsMonthCloseWarnings
  expr: >-
    max by (namespace, name, period, reason) (finops_month_close_warnings)
    unless max by (namespace, name, period, reason) (last_over_time(finops_month_close_warnings[1d] offset 1d))
  labels: {severity: info}
  annotations:
    summary: A month was closed with warnings. Check the CloseWarnings condition of the CostJob.
- alert: FinOpsMonthCloseNeedsReview
  expr: >-
    max by (namespace, name) (finops_month_close_held_totals) > 0
    unless max by (namespace, name) (finops_month_close_blockers{reason="NeedsReview"})
  for: 15m
  labels: {severity: info}
  annotations:
    summary: Totals need approval before the month is due. Check status.monthClose.review of the CostJob.
- alert: FinOpsDraftsFailed
  expr: max by (namespace, name) (finops_month_close_failed_drafts) > 0
  for: 15m
  labels: {severity: warning}
  annotations:
    summary: Draft statements were not sent for review. Check the DraftsSent condition of the CostJob.
- alert: FinOpsDeliveriesFailed
  expr: max by (namespace, name) (finops_month_close_deliveries{state="failed"}) > 0
  for: 15m
  labels: {severity: warning}
  annotations:
    summary: Statements or exports were not delivered. Run kubectl finops deliveries --database --undelivered.
- alert: FinOpsDeliveriesPending
  expr: max by (namespace, name) (finops_month_close_deliveries{state="pending"}) > 0
  for: {{ mul 2 $hours }}h
  labels: {severity: warning}
  annotations:
    summary: Deliveries of statements or exports do not finish. Check the pods of the CostJob.
- alert: FinOpsChargesBehind
  expr: max(finops_charge_watermark_lag_seconds) > {{ add 2 (mul 2 $hours) }} * 3600
  for: 15m
  labels: {severity: warning}
  annotations:
    summary: Charges are not becoming final. Check the CostJobs.
- alert: FinOpsChargesParked
  expr: max(finops_subscriptions_charges_parked) > 0
  for: 5m
  labels: {severity: critical}
  annotations:
    summary: A Subscription is not being charged. Check its ChargesParked condition.
- alert: FinOpsReleaseBlocked
  expr: max by (gate) (finops_subscriptions_waiting_release{gate=~"error|collector"}) > 0
  for: 1h
  labels: {severity: warning}
  annotations:
    summary: The last charges of a deleted Subscription cannot be written. Check its Deleting condition.
- alert: FinOpsSubscriptionsMissing
  expr: max by (state) (finops_subscriptions_missing) > 0
  for: 5m
  labels: {severity: warning}
  annotations:
    summary: A Subscription disappeared before its charges were final. Restore it, or it is ended.
- alert: FinOpsSubscriptionsSettledMissing
  expr: max(finops_subscriptions_settled_missing_total) > min(min_over_time(finops_subscriptions_settled_missing_total[6h]))
  labels: {severity: info}
  annotations:
    summary: A missing Subscription was ended and charged from its database record.
- alert: FinOpsSharedCostNotBilled
  expr: max by (shared_cost, reason) (finops_shared_cost_problems) > 0
  for: 15m
  labels: {severity: warning}
  annotations:
    summary: A SharedCost is invalid, has no recipients or has disappeared. Correct it before the month is closed.
{{- $account := "account, currency" }}
{{- $subscription := "account, subscription_namespace, subscription, currency" }}
- alert: FinOpsBudgetThresholdReached
  expr: >-
    max_over_time((max by ({{ $account }}) (finops_account_budget_cost_amount or finops_account_month_to_date_amount)
    >= on ({{ $account }}) group_right () max by ({{ $account }}, percent) (finops_account_budget_threshold_amount))[15m:1m])
  labels: {severity: warning}
  annotations:
    summary: {{`Account {{ $labels.account }} has reached {{ $labels.percent }}% of its monthly budget, with {{ printf "%.2f" $value }} {{ $labels.currency }}.`}}
- alert: FinOpsBudgetForecastExceeded
  expr: >-
    max_over_time((max by ({{ $account }}) (finops_account_forecast_amount) > max by ({{ $account }}) (finops_account_budget_amount))[15m:1m])
  for: 1h
  labels: {severity: info}
  annotations:
    summary: {{`Account {{ $labels.account }} is forecast to exceed its monthly budget, with {{ printf "%.2f" $value }} {{ $labels.currency }}.`}}
- alert: FinOpsSubscriptionBudgetExceeded
  expr: >-
    max_over_time((max by ({{ $subscription }}) (finops_subscription_month_to_date_amount)
    > max by ({{ $subscription }}) (finops_subscription_budget_amount))[15m:1m])
  labels: {severity: warning}
  annotations:
    summary: {{`Subscription {{ $labels.subscription_namespace }}/{{ $labels.subscription }} has exceeded its monthly budget, with {{ printf "%.2f" $value }} {{ $labels.currency }}.`}}
- alert: FinOpsSubscriptionBudgetForecastExceeded
  expr: >-
    max_over_time((max by ({{ $subscription }}) (finops_subscription_forecast_amount)
    > max by ({{ $subscription }}) (finops_subscription_budget_amount))[15m:1m])
  for: 1h
  labels: {severity: info}
  annotations:
    summary: {{`Subscription {{ $labels.subscription_namespace }}/{{ $labels.subscription }} is forecast to exceed its monthly budget, with {{ printf "%.2f" $value }} {{ $labels.currency }}.`}}
- alert: FinOpsBudgetsOmitted
  expr: max by (kind) (finops_account_metrics_omitted{state=~"over_threshold|over_forecast"}) > 0
  for: 15m
  labels: {severity: warning}
  annotations:
    summary: Budgets that should alert have no metrics. Raise the chart value metrics.maxAccounts.
- alert: FinOpsBudgetsUnchecked
  expr: max(finops_account_metrics_available) == 0
  for: 30m
  labels: {severity: warning}
  annotations:
    summary: The controller cannot read the month's amounts, so budget alerts cannot fire. Check its log.
- alert: FinOpsAllocationGap
  expr: max(finops_allocation_gap_hours) > 0
  for: {{ add 1 $hours }}h
  labels: {severity: warning}
  annotations:
    summary: The usage of past hours is not final. Check OpenCost and the allocation CostJob.
- alert: FinOpsHoursDoubtful
  expr: max(finops_allocation_doubtful_hours) > 0
  for: 5m
  labels: {severity: warning}
  annotations:
    summary: OpenCost reports no usage or no requests for a past hour. Repair monitoring before the hour becomes final.
- alert: FinOpsHoursOverdue
  expr: max(finops_allocation_overdue_hours) > 0
  labels: {severity: critical}
  annotations:
    summary: The next allocation run gives up uncollected hours. Raise MAX_BACKFILL_HOURS to recover them.
- alert: FinOpsHoursIncomplete
  expr: max by (reason) (finops_allocation_incomplete_hours) > min by (reason) (min_over_time(finops_allocation_incomplete_hours[6h]))
  labels: {severity: warning}
  annotations:
    summary: An hour became final without complete usage. Run provider-finops verify to list it.
- alert: FinOpsLateUsageChanges
  expr: max(finops_allocation_late_change_total) > min(min_over_time(finops_allocation_late_change_total[6h]))
  labels: {severity: info}
  annotations:
    summary: OpenCost changed usage that was already final. Consider raising SETTLE_DELAY.
- alert: FinOpsGPUsUnbilled
  expr: max by (reason) (finops_allocation_unbilled_gpu_rows_total) > min by (reason) (min_over_time(finops_allocation_unbilled_gpu_rows_total[6h]))
  labels: {severity: warning}
  annotations:
    summary: GPUs were not billed because OpenCost reports no usage or no count for them.
- alert: FinOpsMeterFailing
  expr: max by (meter) (finops_custom_meter_failed_hours + finops_custom_meter_doubtful_hours) > 0
  for: 15m
  labels: {severity: warning}
  annotations:
    summary: Hours of a custom meter failed or are doubtful. Check the events of the CostJobs.
- alert: FinOpsMeterBehind
  expr: max by (meter) (finops_custom_meter_lagging_hours) > 0
  for: {{ add 1 $hours }}h
  labels: {severity: warning}
  annotations:
    summary: Past hours of a custom meter are not settled. Check Prometheus and the CustomMeterCollection CostJob.
- alert: FinOpsMeterHoursIncomplete
  expr: max by (meter) (finops_custom_meter_incomplete_hours) > min by (meter) (min_over_time(finops_custom_meter_incomplete_hours[6h]))
  labels: {severity: warning}
  annotations:
    summary: An hour of a custom meter was settled without complete usage.
- alert: FinOpsMeterUsageUnbilled
  expr: max by (meter, reason) (finops_custom_meter_unbilled_quantity{reason!="NoSubscription"}) > 0
  labels: {severity: warning}
  annotations:
    summary: Usage of a custom meter has no rate or namespace, or its Offering lacks the meter. Check the events of the charge CostJob.
- alert: FinOpsUsageUnrated
  expr: max by (meter) (finops_usage_unrated_ratio) > 0
  for: 15m
  labels: {severity: warning}
  annotations:
    summary: Subscribed usage has no rate and is not billed. Check the PriceBook.
- alert: FinOpsUsageUnclaimed
  expr: max by (meter) (finops_usage_unclaimed_ratio) > {{ .Values.prometheusRule.maxUnclaimedRatio }}
  for: 3h
  labels: {severity: info}
  annotations:
    summary: Much of the usage is billed to no Subscription. Run kubectl finops unbilled to list it.
{{- end }}
