-- The first claim wins.
INSERT INTO cluster_ids (cluster_id, identity) VALUES (@cluster_id, @identity)
    ON CONFLICT DO NOTHING;
