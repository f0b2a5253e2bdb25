INSERT INTO stored_charge_sums (cluster_id, month, subscription_uid, subscription_version_id, charge_source, currency,
       unit_price_micros, finalized, amount_micros, quantity, hours, daily_micros)
SELECT @cluster_id::text, @month::timestamptz, * FROM finops_sum_charges(@cluster_id, @month, @first_uid, @last_uid)
