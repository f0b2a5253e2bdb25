-- The re-ratings in effect that were booked after re-rating @id, for some of the same charges.
SELECT DISTINCT later.id
  FROM adjustments AS earlier
  JOIN adjustments AS later USING (cluster_id, kind, period, subscription_uid, meter)
 WHERE cluster_id = @cluster_id AND kind = 'rerate' AND earlier.id = @id
   AND later.id <> @id AND later.created_at >= earlier.created_at AND later.reverses IS NULL
   AND NOT EXISTS (SELECT FROM adjustments AS undo WHERE undo.cluster_id = @cluster_id AND undo.reverses = later.id)
 ORDER BY 1
