-- The collection state of each hour in [@from, @to), from the first hour that was ever collected. An hour from before a
-- change of OPENCOST_AGGREGATE has the state of the former aggregation.
SELECT DISTINCT ON (h.hour) h.hour, coalesce(l.state, '') AS state
  FROM generate_series(@from, @to::timestamptz - interval '1 hour', interval '1 hour') AS h (hour)
  LEFT JOIN allocation_hours AS l ON l.cluster_id = @cluster_id AND l.hour = h.hour
 WHERE h.hour >= (SELECT min(hour) FROM allocation_hours WHERE cluster_id = @cluster_id)
 ORDER BY h.hour, l.aggregation <> @aggregation, l.state NOT IN ('final', 'empty')
