-- Whether a staged namespace had a request, of a resource for which no staged row has one, in the last hour that has
-- such requests. Pods may have been replaced since. Only the last @history collected hours count, so that a cluster
-- that has stopped setting requests is not held back indefinitely.
WITH baseline AS MATERIALIZED (
    SELECT h.hour
      FROM (SELECT hour
              FROM allocation_hours
             WHERE cluster_id = @cluster_id AND aggregation = @aggregation AND hour < @hour AND row_count > 0
             ORDER BY hour DESC
             LIMIT @history) AS h
     CROSS JOIN LATERAL (SELECT
                           FROM provider_allocations
                          WHERE cluster_id = @cluster_id AND aggregation = @aggregation AND hour = h.hour
                            AND (@cpu AND cpu_core_request_avg > 0 OR @ram AND ram_bytes_request_avg > 0)
                          LIMIT 1) AS requested
     ORDER BY h.hour DESC
     LIMIT 1
)
SELECT count(*) > 0
  FROM (SELECT namespace
          FROM provider_allocations
         WHERE cluster_id = @cluster_id AND aggregation = @aggregation AND hour = (SELECT hour FROM baseline)
           AND (@cpu AND cpu_core_request_avg > 0 OR @ram AND ram_bytes_request_avg > 0)
     INTERSECT
        SELECT namespace FROM staged_allocations) AS both_hours
