WITH deleted AS (
    DELETE FROM cloud_export_costs WHERE cluster_id = @cluster_id AND source = @source AND export_period = @period RETURNING period
)
SELECT DISTINCT period FROM deleted
