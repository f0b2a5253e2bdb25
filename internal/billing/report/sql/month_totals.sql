-- Sums the same charges and adjustments as Snapshot.Entries, in one query. Charges without a single currency (NULL or
-- XXX) are read from the rows, to split them by the PriceBooks that priced them.
WITH adjusted AS (
    SELECT subscription_uid AS uid, currency, amount
      FROM ({{counted_adjustments}}) AS a
     WHERE account_uid IS NULL
), charged AS (
    SELECT subscription_uid AS uid, nullif(nullif(currency, ''), 'XXX') COLLATE "default" AS currency, sum(amount_micros) AS amount
      FROM charge_sums
     WHERE cluster_id = @cluster_id AND month = @from
       AND subscription_uid IN (SELECT unnest(@uids::text[])::uuid UNION ALL SELECT uid FROM adjusted)
     GROUP BY 1, charge_sums.currency
), entries AS (
    SELECT uid, currency::text, amount FROM adjusted
     UNION ALL
    SELECT uid, coalesce(currency, 'XXX'), amount FROM charged WHERE currency IS NOT NULL OR amount = 0
     UNION ALL
    SELECT c.subscription_uid, coalesce(part.currency, ({{assumed_currency}}), 'XXX'), part.amount_micros
      FROM subscription_charges AS c CROSS JOIN LATERAL ({{charge_parts}}) AS part
     WHERE c.cluster_id = @cluster_id AND c.window_start >= @from AND c.window_start < @to
       AND c.subscription_uid = ANY (ARRAY(SELECT uid FROM charged WHERE currency IS NULL AND amount <> 0))
       AND nullif(c.currency, 'XXX') IS NULL AND c.amount_micros <> 0
)
SELECT uid::text, currency, CASE WHEN abs(sum(amount)) < 2::numeric ^ 63 THEN sum(amount)::bigint END AS micros
  FROM entries
 GROUP BY uid, currency
