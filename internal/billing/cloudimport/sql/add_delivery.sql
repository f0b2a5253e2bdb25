WITH delivery AS (
    INSERT INTO cloud_deliveries (cluster_id, source, period, delivered_at, imported_at, covered_until, exchange_rates, settings)
    SELECT @cluster_id, @source, @period, coalesce(max(delivered_at), @now), @now, coalesce(max(least(covered_until, delivered_at)), @period), @rates, @settings
      FROM cloud_exports
     WHERE cluster_id = @cluster_id AND source = @source AND period = @period
 RETURNING id
), wanted AS (
{{month_costs}}
)
INSERT INTO cloud_costs (cluster_id, delivery_id, first_day, end_day, excluded, namespace, service, currency, row_count, amount, usage_amount)
SELECT @cluster_id, (SELECT id FROM delivery), first_day, end_day, excluded, namespace, service, currency, row_count, amount, usage_amount
  FROM wanted
