-- The counterpart of usage_matches.sql for custom meters. No source selects a series without a namespace.
WITH measured AS MATERIALIZED (
    SELECT row_number() OVER () AS row, hour, namespace, namespace IN ('', '__idle__', '__unallocated__', '__unmounted__') AS pseudo,
           controller, lower(controller_kind) AS kind, pod, meter, class, total, minutes,
           extract(epoch FROM hour)::bigint AS began
      FROM custom_usage
     WHERE cluster_id = @cluster_id AND meter = ANY (@meters::text[]) AND hour >= @first_hour AND hour < @end_hour
), rules AS MATERIALIZED (
    SELECT DISTINCT hour, true AS opencost_names FROM measured
)
{{match_sources}}