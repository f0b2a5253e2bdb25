{{inline_sources}}
SELECT totals.* FROM ({{usage_matches}}{{usage_coverage}} SELECT * FROM totals) AS totals
