-- Expands spec.usageSources. For resourceType Pod, the name matches the pod and any controller kind; otherwise it matches
-- the controller. A source without criteria selects nothing. LATERAL with LIMIT forces one index lookup per version,
-- whereas a join planned from stale statistics may scan the whole table.
SELECT l.subscription,
       s.ordinality - 1,
       v.uid,
       sha256(textsend(ARRAY[s."resourceType", s.name, s.namespace]::text)),
       l.first_window,
       l.end_window,
       nullif(s.namespace, ''),
       CASE WHEN s."resourceType" = 'Pod' THEN NULL ELSE lower(nullif(s."resourceType", '')) END,
       CASE WHEN s."resourceType" = 'Pod' THEN NULL ELSE nullif(s.name, '') END,
       CASE WHEN s."resourceType" = 'Pod' THEN nullif(s.name, '') END
  FROM usage_periods AS l
 CROSS JOIN LATERAL (SELECT uid, coalesce(spec -> 'usageSources', '[]') AS sources
                       FROM subscriptions
                      WHERE cluster_id = @cluster_id
                        AND id = l.version_id
                      LIMIT 1) AS v
 CROSS JOIN LATERAL ROWS FROM (jsonb_to_recordset(v.sources) AS ("resourceType" text, name text, namespace text))
       WITH ORDINALITY AS s
 WHERE coalesce(s.name, '') <> ''
    OR coalesce(s.namespace, '') <> ''
    OR coalesce(s."resourceType", 'Pod') NOT IN ('', 'Pod')
