UPDATE cloud_sources
   SET progress = jsonb_set(progress, '{months}',
           (SELECT coalesce(jsonb_object_agg(key, value), '{}') FROM jsonb_each(progress -> 'months') WHERE value ->> 'refusal' IS NULL))
 WHERE cluster_id = @cluster_id
