-- The Subscriptions and sources of a month whose sums differ from the rows. A sum may include rows that retention has
-- dropped: those before the first stored hour, and any if the partition was created again, which takes 31 days.
WITH kept AS (
    SELECT CASE WHEN EXISTS (SELECT FROM subscription_charges
                              WHERE cluster_id = @cluster_id AND window_start >= @from AND window_start < @to
                                AND created_at < @to::timestamptz + interval '744 hours')
                THEN (SELECT date_part('epoch', min(window_start) - @from)::int / 3600
                        FROM subscription_charges
                       WHERE cluster_id = @cluster_id AND window_start >= @from AND window_start < @to)
                ELSE 744 END AS first_hour
)
SELECT subscription_uid::text AS uid, charge_source AS source, coalesce(sum(s.amount_micros), 0) AS stored, coalesce(sum(r.amount_micros), 0) AS charged
  FROM (SELECT * FROM charge_sums WHERE cluster_id = @cluster_id AND month = @from AND subscription_uid BETWEEN @first_uid AND @last_uid) AS s
  FULL JOIN finops_sum_charges(@cluster_id, @from, @first_uid, @last_uid) AS r
 USING (subscription_uid, subscription_version_id, charge_source, currency, unit_price_micros, finalized)
 WHERE (s.amount_micros, s.quantity, s.hours, s.daily_micros) IS DISTINCT FROM (r.amount_micros, r.quantity, r.hours, r.daily_micros)
   AND (s.finalized
        AND position(B'1' IN s.hours) <= (SELECT first_hour FROM kept)
        AND (r.hours IS NULL OR s.hours <> r.hours AND s.hours | r.hours = s.hours AND s.amount_micros >= r.amount_micros)) IS NOT TRUE
 GROUP BY subscription_uid, charge_source
 ORDER BY subscription_uid, charge_source
