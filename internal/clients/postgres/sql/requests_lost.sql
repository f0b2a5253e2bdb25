-- Whether a staged workload had a request, of a resource for which no staged row has one, in the last complete hour.
-- A pod keeps its requests, so this tells lost metrics from a cluster whose remaining pods set none.
SELECT count(*) > 0
  FROM (SELECT namespace, name
          FROM provider_allocations
         WHERE cluster_id = @cluster_id AND aggregation = @aggregation
           AND hour = (SELECT max(hour)
                         FROM allocation_hours
                        WHERE cluster_id = @cluster_id AND aggregation = @aggregation AND hour < @hour
                          AND state IN ('open', 'final') AND doubt IS NULL AND row_count > 0)
           AND (@cpu AND cpu_core_request_avg > 0 OR @ram AND ram_bytes_request_avg > 0)
     INTERSECT
        SELECT namespace, name FROM staged_allocations) AS both_hours
