-- The totals of an hour, a day and a month. They are NUMERIC, so a total beyond BIGINT affects only its Subscription
-- instead of failing the statement.
SELECT subscription_uid::text AS uid,
       charge_source AS source,
       sum(hour) AS hour, sum(day) AS day, sum(month) AS month,
       coalesce(min(currency), '') AS first_currency,
       coalesce(max(currency), '') AS last_currency,
       count(*) > count(currency)  AS some_without_currency
  FROM (SELECT subscription_uid, charge_source, nullif(currency, '') AS currency, 0 AS hour, daily_micros[@day::int] AS day, amount_micros AS month
          FROM charge_sums
         WHERE cluster_id = @cluster_id AND month = @month
           AND (@uid::text = '' OR subscription_uid = nullif(@uid::text, '')::uuid)
         UNION ALL
        SELECT subscription_uid, charge_source, currency::text COLLATE "C", amount_micros, 0, 0
          FROM subscription_charges
         WHERE cluster_id = @cluster_id AND window_start = @hour
           AND (@uid::text = '' OR subscription_uid = nullif(@uid::text, '')::uuid)) AS amounts
 GROUP BY subscription_uid, charge_source
 ORDER BY subscription_uid, charge_source;
