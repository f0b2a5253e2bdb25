-- The range of final hours, or NULLs if there are none. A watermark extends it even if the charges are missing. Windows
-- last one hour, so the index on window_start yields both bounds.
SELECT min(window_start) AS first,
       greatest(max(window_start) + interval '1 hour',
                (SELECT max(finalized_through) + interval '1 hour'
                   FROM subscription_watermarks
                  WHERE cluster_id = @cluster_id)) AS "end"
  FROM subscription_charges
 WHERE cluster_id = @cluster_id
   AND finalized;
