SELECT *
  FROM (SELECT DISTINCT ON (a.uid) id, a.uid::text AS uid, name, generation, created_at, valid_from, deleted_at, spec
          FROM billing_accounts AS a
         WHERE cluster_id = @cluster_id AND name = @name
         ORDER BY a.uid, id DESC) AS latest
 ORDER BY id;
