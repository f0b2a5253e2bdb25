{{inline_sources}}
SELECT usage.*
  FROM ({{usage_matches}}{{usage_coverage}}{{usage}}) AS usage
 ORDER BY subscription_index, hour, book_id, share_seconds
