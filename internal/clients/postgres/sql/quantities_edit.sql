-- What to store for the version `subject`. A removal of the quantities is stored as an empty list. An edit of them is
-- dated no earlier than the hour of the latest charge run, which may have finalized the hours before, unless a wrong
-- clock set that hour.
SELECT edited,
       CASE WHEN edited THEN '{"quantities": []}' || subject.spec ELSE subject.spec END AS spec,
       CASE WHEN edited THEN (SELECT hour FROM charge_runs
                               WHERE cluster_id = @cluster_id AND hour <= @valid_from::timestamptz + interval '24 hours')
       END AS not_before
  FROM (SELECT coalesce(subject.spec -> 'quantities', '[]') <> coalesce(({{last_quantities}}), '[]') AS edited OFFSET 0) AS compared
