-- Final and unchanged rows are filtered out before the INSERT, because ON CONFLICT locks even rows it does not update.
INSERT INTO subscription_charges AS c (
       cluster_id, subscription_uid, window_start, window_end, charge_source, amount_micros, quantity, unit_price_micros,
       currency, finalized, offering_version_id, subscription_version_id, pricebook_id, details, created_at, updated_at,
       exact_unit_price_micros)
SELECT @cluster_id, s.subscription_uid, s.window_start, s.window_start + interval '1 hour', s.charge_source,
       s.amount_micros, s.quantity, s.unit_price_micros, s.currency, s.finalized, s.offering_version_id,
       s.subscription_version_id, s.pricebook_id, s.details, @now, @now, s.exact_unit_price_micros
  FROM staged_charges AS s
  LEFT JOIN subscription_charges AS old
    ON old.cluster_id = @cluster_id
   AND old.subscription_uid = s.subscription_uid
   AND old.window_start = s.window_start
   AND old.charge_source = s.charge_source
   AND old.window_start >= @first_window
   AND old.window_start < @end_window
 WHERE old.cluster_id IS NULL
    OR (NOT old.finalized
        AND (old.amount_micros, old.quantity, old.unit_price_micros, old.currency, old.finalized,
             old.offering_version_id, old.subscription_version_id, old.pricebook_id, old.details, old.exact_unit_price_micros)
            IS DISTINCT FROM
            (s.amount_micros, s.quantity, s.unit_price_micros, s.currency, s.finalized,
             s.offering_version_id, s.subscription_version_id, s.pricebook_id, s.details, s.exact_unit_price_micros))
 ORDER BY s.subscription_uid, s.window_start, s.charge_source -- A fixed lock order prevents deadlocks.
ON CONFLICT (cluster_id, subscription_uid, window_start, charge_source) DO UPDATE
   SET amount_micros = excluded.amount_micros,
       quantity = excluded.quantity,
       unit_price_micros = excluded.unit_price_micros,
       exact_unit_price_micros = excluded.exact_unit_price_micros,
       currency = excluded.currency,
       finalized = excluded.finalized,
       offering_version_id = excluded.offering_version_id,
       subscription_version_id = excluded.subscription_version_id,
       pricebook_id = excluded.pricebook_id,
       details = excluded.details,
       updated_at = excluded.updated_at
 WHERE NOT c.finalized;
