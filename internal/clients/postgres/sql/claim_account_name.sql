UPDATE billing_accounts
   SET deleted_at = CASE WHEN uid <> @uid::text::uuid THEN @at::timestamptz END
 WHERE cluster_id = @cluster_id
   AND id IN (SELECT max(id) FROM billing_accounts WHERE cluster_id = @cluster_id AND name = @name GROUP BY uid)
   AND (deleted_at IS NULL) <> (uid = @uid::text::uuid);
