-- The hours in which some Subscription was charged the most for a meter, by how far that is above its average.
SELECT split_part(charge_source, '/', 1) AS meter, peak_hour AS hour, 0::bigint AS row_count
  FROM (SELECT charge_source, max(quantity) / avg(quantity) AS ratio,
               to_timestamp((max(ARRAY[quantity, extract(epoch FROM window_start)::numeric]))[2]) AS peak_hour
          FROM subscription_charges
         WHERE cluster_id = @cluster_id AND window_start >= @first_hour AND quantity > 0
           AND split_part(charge_source, '/', 1) = ANY (@meters::text[])
         GROUP BY subscription_uid, charge_source) AS peaks
 GROUP BY 1, 2
HAVING max(ratio) > 2
 ORDER BY max(ratio) DESC, 2 DESC, 1;
