WITH forgotten AS (
    UPDATE cloud_sources SET progress = progress #- ARRAY['months', @month::text] WHERE cluster_id = @cluster_id AND source = @source
)
DELETE FROM cloud_exports WHERE cluster_id = @cluster_id AND source = @source AND period = @period RETURNING period
