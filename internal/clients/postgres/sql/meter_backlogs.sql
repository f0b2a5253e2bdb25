SELECT DISTINCT ON (meter) meter, hour AS first, count(*) OVER (PARTITION BY meter) AS hours, coalesce(state, '') AS state,
       coalesce(last_error, '') AS last_error
  FROM ({{unsettled_hours}}) AS unsettled
 ORDER BY meter, hour;
