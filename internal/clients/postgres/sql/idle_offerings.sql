SELECT id FROM offerings WHERE cluster_id = @cluster_id AND spec @> '{"pricing": {"shareIdle": true}}';
