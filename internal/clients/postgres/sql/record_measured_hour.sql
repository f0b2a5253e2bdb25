-- Returns no row if the hour is settled.
INSERT INTO custom_meter_hours AS h (
    cluster_id, meter, hour, meter_version_id, pricebook_id, state, doubt, attempts, updated_at,
    row_count, sample_count, final_samples, digest, sum_per_unit, uncounted)
VALUES (
    @cluster_id, @meter, @hour, @version_id, nullif(@book_id::bigint, 0), @state, nullif(@doubt, ''), 1, @updated_at,
    @row_count, @sample_count, @final_samples, @digest, @sum_per_unit::text::numeric, @uncounted::text::numeric)
    ON CONFLICT (cluster_id, meter, hour) DO UPDATE
   SET meter_version_id = excluded.meter_version_id, pricebook_id = excluded.pricebook_id, state = excluded.state, doubt = excluded.doubt,
       attempts = h.attempts + 1, last_error = NULL, updated_at = excluded.updated_at,
       row_count = excluded.row_count, sample_count = excluded.sample_count, final_samples = excluded.final_samples, digest = excluded.digest,
       sum_per_unit = excluded.sum_per_unit, uncounted = excluded.uncounted
 WHERE h.state IN ('open', 'failed') AND h.doubt IS DISTINCT FROM 'missed'
RETURNING true;
