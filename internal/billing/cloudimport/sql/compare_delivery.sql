WITH delivery AS (
    SELECT id, exchange_rates, settings FROM cloud_deliveries WHERE cluster_id = @cluster_id AND source = @source AND period = @period
), stored AS (
    SELECT first_day, end_day, excluded, namespace, service, currency, row_count, amount, usage_amount
      FROM cloud_costs
     WHERE cluster_id = @cluster_id AND delivery_id = (SELECT id FROM delivery)
), wanted AS (
{{month_costs}}
)
SELECT @period::timestamptz AS month, @period <= {{last_closed}} AS closed,
       (SELECT exchange_rates FROM delivery) AS rates, (SELECT settings FROM delivery) AS settings,
       ARRAY(SELECT DISTINCT currency::text FROM wanted) AS currencies,
       NOT EXISTS (TABLE delivery) OR (SELECT count(*) FROM stored) <> (SELECT count(*) FROM wanted) OR EXISTS (TABLE wanted EXCEPT TABLE stored) AS differs
