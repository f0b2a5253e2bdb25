{{inline_sources}}{{filtered_allocations}}
SELECT totals.* FROM ({{usage_matches}}{{usage_coverage}} SELECT * FROM totals) AS totals
