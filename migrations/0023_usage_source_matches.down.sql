DROP TABLE usage_source_matches;
