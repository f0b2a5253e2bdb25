-- Writes only when the current version or the schedule changes, which includes reverting to an earlier one.
INSERT INTO current_pricebooks AS c (pricebook_id, since, uid, cluster_id, schedule)
SELECT @pricebook_id::bigint, @since::timestamptz, @uid::uuid, @cluster_id::text, @schedule::jsonb
 WHERE NOT EXISTS (
       SELECT
         FROM current_pricebooks AS known
        WHERE known.cluster_id = @cluster_id::text
          AND known.uid = @uid::uuid
          AND known.pricebook_id = @pricebook_id::bigint
          AND known.schedule IS NOT DISTINCT FROM @schedule::jsonb)
ON CONFLICT (cluster_id, uid) DO UPDATE
   SET pricebook_id = excluded.pricebook_id,
       schedule = excluded.schedule,
       since = excluded.since;
