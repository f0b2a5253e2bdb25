-- Continues a SELECT list after custom_matches.sql. The statement must group by part.minutes.
               part.minutes,
               CASE WHEN part.minutes IS NULL THEN sum(total) ELSE min(total) END AS total,
               CASE WHEN part.minutes IS NULL THEN 1 ELSE count(*) END AS copies
          FROM (SELECT DISTINCT subscription, row FROM matches) AS matched
          JOIN usage_periods AS l USING (subscription)
          JOIN measured AS m USING (row)
         CROSS JOIN LATERAL (SELECT CASE WHEN active_from > began OR active_to < began + 3600 THEN m.minutes END) AS part (minutes)
         WHERE meter = ANY (l.meters) AND active_to > began
