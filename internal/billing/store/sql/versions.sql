-- The Subscription versions in scope, with only the requested labels.
SELECT s.id, s.uid::text, s.namespace, s.name, coalesce(s.tenant, '') AS tenant, s.offering_namespace || '/' || s.offering_name AS offering,
       CASE WHEN @labels::text[] IS NOT NULL
            THEN (SELECT jsonb_object_agg(k, s.labels -> k) FROM unnest(@labels::text[]) AS k WHERE s.labels ? k) END AS labels,
       CASE WHEN @namespace_labels::text[] IS NOT NULL
            THEN (SELECT jsonb_object_agg(k, s.namespace_labels -> k)
                    FROM unnest(@namespace_labels::text[]) AS k
                   WHERE s.namespace_labels ? k) END AS namespace_labels
  FROM subscriptions AS s
 WHERE s.cluster_id = @cluster_id AND (@namespaces::text[] IS NULL OR s.namespace = ANY (@namespaces))
   AND (@owned::uuid[] IS NULL OR s.uid = ANY (@owned))
