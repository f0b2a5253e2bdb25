-- Everything to export, ordered by Subscription. A row is either a sum of charges or a JSON record: a version, an
-- adjustment or a statement line. Joining the records instead would repeat them in every sum. Charges without a currency
-- come first, so that the export can be refused before it writes anything.
WITH billed AS NOT MATERIALIZED (
    SELECT uid, first_hour, last_hour
      FROM unnest(@uids::text[]::uuid[], @first::timestamptz[], @last::timestamptz[]) AS billed (uid, first_hour, last_hour)
), sums AS (
    -- One aggregation per hour or day fits in work_mem; one for all of them would spill to disk.
    SELECT start, bucket.*
      FROM (SELECT start, start + ('1 ' || @unit::text)::interval AS until
              FROM generate_series(@from::timestamptz, @to::timestamptz - interval '1 hour', ('1 ' || @unit::text)::interval) AS start
            OFFSET 0) AS buckets -- Keeps the date arithmetic out of the aggregation, which a hub sends to the server.
     CROSS JOIN LATERAL (
           SELECT subscription_uid AS uid, subscription_version_id, offering_version_id, charge_source, finalized,
                  currency, unit_price_micros, exact_unit_price_micros, sum(amount_micros)::bigint AS amount_micros, sum(quantity) AS quantity,
                  min(pricebook_id) AS pricebook_id, -- Tells whether a custom meter's rate is per month.
                  -- A hub can send a JSON path to the server, but not a key.
                  sum(quantity - jsonb_path_query_first(details, '$.used')::numeric) AS unused,
                  min(window_start) AS first_hour, max(window_start) AS last_hour, bool_or(details @? '$.books') IS TRUE AS has_books
             FROM subscription_charges
            WHERE cluster_id = @cluster_id AND window_start >= start AND window_start < until
              AND (@scope_uids::uuid[] IS NULL OR subscription_uid = ANY (@scope_uids))
            GROUP BY 1, 2, 3, 4, 5, 6, 7, 8) AS bucket
), charges AS (
    SELECT uid, s.start, s.subscription_version_id, s.offering_version_id, s.charge_source, s.finalized,
           s.exact_unit_price_micros, s.pricebook_id, s.first_hour, exact.*
      FROM sums AS s
      JOIN billed AS b USING (uid)
     -- The rare sum that has unbilled hours or several PriceBooks is replaced by its rows.
     CROSS JOIN LATERAL (SELECT s.has_books OR s.first_hour < b.first_hour OR s.last_hour > b.last_hour) AS test (replaced)
     CROSS JOIN LATERAL (
           SELECT s.currency::text, s.amount_micros, s.quantity, s.unit_price_micros, s.quantity - coalesce(s.unused, 0) AS used
            WHERE NOT replaced
            UNION ALL
           SELECT part.*
             FROM subscription_charges AS c CROSS JOIN LATERAL ({{charge_parts}}) AS part
            WHERE replaced AND c.cluster_id = @cluster_id AND c.subscription_uid = s.uid
              AND c.window_start >= @from AND c.window_start < @to
              AND c.window_start BETWEEN greatest(s.first_hour, b.first_hour) AND least(s.last_hour, b.last_hour)
              AND (c.subscription_version_id, c.offering_version_id, c.charge_source, c.finalized, c.currency, c.unit_price_micros)
                  IS NOT DISTINCT FROM
                  (s.subscription_version_id, s.offering_version_id, s.charge_source, s.finalized, s.currency, s.unit_price_micros)
              AND c.exact_unit_price_micros IS NOT DISTINCT FROM s.exact_unit_price_micros
           OFFSET 0) AS exact
     UNION ALL
    -- Late charges of earlier months. OFFSET 0 keeps this an index scan per Subscription.
    SELECT b.uid, late.*
      FROM billed AS b
     CROSS JOIN LATERAL (
           SELECT date_trunc(@unit, c.window_start), c.subscription_version_id, c.offering_version_id, c.charge_source, c.finalized,
                  c.exact_unit_price_micros, c.pricebook_id, c.window_start, part.*
             FROM subscription_charges AS c CROSS JOIN LATERAL ({{charge_parts}}) AS part
            WHERE c.cluster_id = @cluster_id AND c.subscription_uid = b.uid
              AND c.window_start BETWEEN b.first_hour AND b.last_hour AND c.window_start < @from
           OFFSET 0) AS late
     WHERE b.first_hour < @from
), adjusted AS (
    SELECT a.*
      FROM adjustments AS a
      JOIN subscriptions AS v ON v.cluster_id = a.cluster_id AND v.id = a.subscription_version_id
     WHERE a.cluster_id = @cluster_id AND a.billing_period = @from AND a.amount_micros <> 0
       AND (@namespaces::text[] IS NULL OR v.namespace = ANY (@namespaces) AND a.account_uid IS NULL)
       AND (@owned::uuid[] IS NULL OR v.uid = ANY (@owned)) AND NOT
{{void_adjustment}}
), records (uid, record) AS (
    SELECT uid, json_build_object('version', json_build_object(
               'id', id, 'namespace', namespace, 'name', name, 'offering', offering_namespace || '/' || offering_name,
               'root', compatibility_root, 'tenant', tenant, 'labels', labels))
      FROM subscriptions
     WHERE cluster_id = @cluster_id AND uid IN (SELECT uid FROM billed UNION SELECT subscription_uid FROM adjusted)
     UNION ALL
    SELECT subscription_uid, json_build_object('adjustment', json_build_object(
               'id', id, 'item', item, 'version', subscription_version_id, 'period', period, 'kind', kind, 'meter', meter,
               'currency', currency, 'amount', amount_micros, 'reason', reason, 'account', account_uid, 'term', term_id))
      FROM adjusted
     UNION ALL
    SELECT subscription_uid, json_build_object('line', json_build_object(
               'serial', serial, 'line', line, 'version', subscription_version_id, 'period', period, 'kind', kind, 'meter', meter,
               'adjustment', adjustment_id, 'term', term_id, 'exact', exact_micros, 'amount', amount_micros))
      FROM statement_lines
     WHERE cluster_id = @cluster_id AND serial = ANY (@serials::bigint[]) AND subscription_uid IS NOT NULL
       AND (@owned::uuid[] IS NULL OR subscription_uid = ANY (@owned))
)
SELECT CASE WHEN coalesce(nullif(c.currency, 'XXX'), @assumed_currency::text, 'XXX') <> 'XXX' THEN c.uid END AS uid, NULL AS record,
       c.subscription_version_id AS version, o.uid AS offering, c.start, c.charge_source AS meter,
       coalesce(nullif(c.currency, 'XXX'), @assumed_currency::text, 'XXX') AS currency, coalesce(c.unit_price_micros, 0) AS unit_price,
       c.amount_micros AS amount, trunc(coalesce(c.quantity, 0) * 1e12)::text AS quantity_digits,
       trunc(coalesce(c.used, 0) * 1e12)::text AS used_digits, NOT c.finalized AS provisional,
       coalesce(c.exact_unit_price_micros::text, '') AS exact_price, coalesce(c.pricebook_id, 0) AS book_id, c.first_hour
  FROM charges AS c
  JOIN offerings AS o ON o.cluster_id = @cluster_id AND o.id = c.offering_version_id
 WHERE (c.finalized OR @provisional::boolean) AND (c.currency <> 'XXX' OR c.amount_micros <> 0)
 UNION ALL
SELECT uid, record::text, 0, NULL, NULL, '', '', 0, 0, '', '', false, '', 0, NULL
  FROM records
 ORDER BY 1 NULLS FIRST
