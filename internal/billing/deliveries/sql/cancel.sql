WITH canceled AS (
    UPDATE deliveries AS d SET state = 'canceled'
     WHERE cluster_id = @cluster_id AND (@destination::text = '' OR destination = @destination) AND state IN ('pending', 'failed') AND
{{filter}}
    RETURNING 1
)
SELECT count(*) FROM canceled
