-- The last hour is the one in progress. An earlier one is final as soon as it has a PriceBook.
INSERT INTO custom_meter_hours AS l (cluster_id, meter, hour, meter_version_id, state, pricebook_id, last_error, updated_at)
SELECT @cluster_id, meter, hour, version_id, next.state, book_id, CASE WHEN book_id IS NULL THEN 'no PriceBook can be used' END, @at
  FROM ({{unsettled_hours}}) AS old
  LEFT JOIN unnest(@book_hours::timestamptz[], @book_ids::bigint[]) AS book (hour, book_id) USING (hour)
 CROSS JOIN LATERAL (SELECT CASE WHEN hour + interval '1 hour' = @end_hour THEN 'open'
                                 WHEN book_id IS NULL THEN 'failed' ELSE 'final' END) AS next (state)
 WHERE (old.state, old.pricebook_id) IS DISTINCT FROM (next.state, book_id)
 ORDER BY meter, hour
    ON CONFLICT (cluster_id, meter, hour) DO UPDATE
   SET meter_version_id = excluded.meter_version_id, state = excluded.state, pricebook_id = excluded.pricebook_id,
       last_error = excluded.last_error, updated_at = excluded.updated_at
 WHERE NOT {{hour_is_settled}};
