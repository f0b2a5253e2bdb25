-- The root of the selected subtree, if the stored re-rating has all the other arguments.
SELECT coalesce(subscription_uid::text, '')
  FROM reratings
 WHERE cluster_id = @cluster_id AND id = @id AND period = @period AND namespaces = @selected AND prices = @prices::text::jsonb
   AND meters IS NOT DISTINCT FROM @meters::text[] AND coalesce(first_hour, period) = @from AND coalesce(end_hour, @end) = @to
