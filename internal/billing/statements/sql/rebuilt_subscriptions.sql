-- Each ended Subscription with the first one that replaced it when its namespace was rebuilt: one to the same Offering, in
-- a later namespace of the same account. It has the same name or, as a generated one does, a name that is new.
WITH joined AS MATERIALIZED (
{{namespace_accounts}}
), records AS MATERIALIZED (
    SELECT DISTINCT ON (s.uid) s.uid, s.namespace, s.name, s.offering_namespace, s.offering_name, s.activated_at, s.deactivated_at,
           joined.namespace_uid, joined.account_uid
      FROM joined
      JOIN subscription_namespaces AS bound ON bound.cluster_id = @cluster_id AND bound.namespace_uid = joined.namespace_uid
      JOIN subscriptions AS s ON s.cluster_id = @cluster_id AND s.uid = bound.subscription_uid
     WHERE s.activated_at IS NOT NULL
     ORDER BY s.uid, s.id DESC
)
SELECT DISTINCT ON (former.uid) former.uid::text, former.namespace || '/' || former.name AS name, copy.uid::text AS copy_uid
  FROM records AS former
  JOIN records AS copy USING (account_uid, offering_namespace, offering_name)
 WHERE copy.namespace_uid <> former.namespace_uid AND copy.activated_at >= former.deactivated_at
   AND (copy.name = former.name
        OR NOT EXISTS (SELECT FROM records AS namesake WHERE namesake.namespace_uid = former.namespace_uid AND namesake.name = copy.name))
   -- A record that continued in the new namespace was ended there, like any other.
   AND NOT EXISTS (SELECT FROM subscription_restores AS link
                     JOIN subscription_namespaces AS bound ON bound.cluster_id = @cluster_id AND bound.subscription_uid = link.uid
                    WHERE link.cluster_id = @cluster_id AND link.original_uid = former.uid AND bound.namespace_uid = copy.namespace_uid)
   -- A superseded record is not charged its last period.
   AND NOT EXISTS (SELECT FROM missing_subscriptions WHERE cluster_id = @cluster_id AND uid = former.uid AND superseded_by IS NOT NULL)
 ORDER BY former.uid, copy.name = former.name DESC, copy.activated_at, copy.uid
