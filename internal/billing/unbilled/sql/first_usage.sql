SELECT least((SELECT min(hour) FROM allocation_hours WHERE cluster_id = @cluster_id),
             (SELECT min(hour) FROM custom_meter_hours WHERE cluster_id = @cluster_id))
