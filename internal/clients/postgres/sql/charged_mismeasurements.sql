-- One count per collection.Mismeasurement, in their order. CASE reads the charges only for a count above zero.
SELECT CASE WHEN kind.total = 0 THEN 0
            WHEN EXISTS (SELECT FROM subscription_charges
                          WHERE cluster_id = @cluster_id AND window_start >= @first_hour AND window_start < @end_hour
                            AND charge_source = kind.meter) THEN kind.total
            ELSE 0 END AS total
  FROM (SELECT ARRAY[coalesce(sum(no_cpu_rows), 0), coalesce(sum(no_memory_rows), 0)]::bigint[] AS totals
          FROM allocation_hours
         WHERE cluster_id = @cluster_id AND hour >= @first_hour AND hour < @end_hour) AS ledger
 CROSS JOIN unnest(ledger.totals, @meters::text[]) WITH ORDINALITY AS kind (total, meter, position)
 ORDER BY kind.position;
