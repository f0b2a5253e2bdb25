-- The days make the rows of stored_charge_sums wide. A bill of whole months reads this index instead, which is an eighth of the size.
CREATE INDEX stored_charge_sums_totals
    ON stored_charge_sums (cluster_id, month, subscription_version_id, currency, finalized, charge_source) INCLUDE (amount_micros);
