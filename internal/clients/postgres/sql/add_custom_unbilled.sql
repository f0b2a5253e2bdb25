-- The Subscriptions of an hour may become final in different runs.
INSERT INTO custom_unbilled AS u (cluster_id, meter, hour, reason, quantity, counted_at)
SELECT @cluster_id, meter, hour, reason, sum(quantity), @at
  FROM unnest(@meters::text[], @hours::timestamptz[], @reasons::text[], @quantities::numeric[]) AS given (meter, hour, reason, quantity)
 GROUP BY meter, hour, reason
    ON CONFLICT (cluster_id, meter, hour, reason) DO UPDATE SET quantity = u.quantity + excluded.quantity, counted_at = excluded.counted_at;
