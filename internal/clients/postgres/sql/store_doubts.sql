-- With @replace, the given doubts replace those that are held.
WITH given AS (
    SELECT *
      FROM unnest(@namespaces::text[], @classes::text[], @causes::text[], @all_namespaces::boolean[], @held::boolean[],
                  @at_stake::numeric[], @unknown_minutes::bigint[], @details::text[])
           AS g (namespace, class, cause, all_namespaces, held, at_stake, unknown_minutes, detail)
), resolved AS (
    DELETE FROM custom_doubts AS d
     WHERE @replace::boolean AND cluster_id = @cluster_id AND meter = @meter AND hour = @hour AND held
       AND NOT EXISTS (SELECT FROM given AS g WHERE (g.namespace, g.class, g.cause) = (d.namespace, d.class, d.cause))
)
INSERT INTO custom_doubts AS d (cluster_id, meter, hour, since, namespace, class, cause, all_namespaces, held, at_stake, unknown_minutes, detail)
SELECT @cluster_id, @meter, @hour, @at, given.*
  FROM given
    ON CONFLICT (cluster_id, hour, meter, namespace, class, cause, all_namespaces) DO UPDATE
   SET held = excluded.held, at_stake = excluded.at_stake, unknown_minutes = excluded.unknown_minutes, detail = excluded.detail
 WHERE (d.held, d.at_stake, d.unknown_minutes, d.detail) <> (excluded.held, excluded.at_stake, excluded.unknown_minutes, excluded.detail);
