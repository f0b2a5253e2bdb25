WITH marked AS (
    UPDATE missing_subscriptions AS m
       SET superseded_by = given.successor
      FROM unnest(@uids::text[]::uuid[], @successors::text[]::uuid[]) AS given (uid, successor)
     WHERE m.cluster_id = @cluster_id
       AND m.uid = given.uid
)
DELETE FROM subscription_charges
 WHERE cluster_id = @cluster_id
   AND subscription_uid = ANY (@uids::text[]::uuid[])
   AND NOT finalized;
