-- The current quantities of the Subscription subject.uid; see declarations.sql.
SELECT q.spec -> 'quantities' AS quantities
  FROM subscriptions AS q
 WHERE q.cluster_id = @cluster_id AND q.uid = subject.uid AND q.spec ? 'quantities'
 ORDER BY q.id DESC
 LIMIT 1
