-- The accounts whose minimum applied to a month when that ended, and has since been moved to a later month.
SELECT ended.name
  FROM (SELECT DISTINCT ON (uid) uid, name, spec -> 'minimum' AS minimum
          FROM billing_accounts
         WHERE cluster_id = @cluster_id AND valid_from < @to
         ORDER BY uid, id DESC) AS ended
  JOIN (SELECT DISTINCT ON (uid) uid, spec -> 'minimum' AS minimum
          FROM billing_accounts
         WHERE cluster_id = @cluster_id
         ORDER BY uid, id DESC) AS newest USING (uid)
 WHERE ended.minimum IS NOT NULL
   AND @month::text BETWEEN coalesce(ended.minimum ->> 'from', @month) AND coalesce(ended.minimum ->> 'until', @month)
   AND newest.minimum ->> 'from' > @month
 ORDER BY 1
