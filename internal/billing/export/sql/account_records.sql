-- The adjustments and statement lines of BillingAccounts that have no Subscription, as records of resources.sql.
SELECT json_build_object('adjustment', json_build_object(
           'id', id, 'item', item, 'period', period, 'kind', kind, 'currency', currency, 'amount', amount_micros, 'reason', reason,
           'account', account_uid, 'term', term_id))::text
  FROM adjustments
 WHERE cluster_id = @cluster_id AND billing_period = @from AND subscription_uid IS NULL AND amount_micros <> 0
 UNION ALL
SELECT json_build_object('line', json_build_object(
           'serial', serial, 'line', line, 'period', period, 'kind', kind, 'adjustment', adjustment_id, 'term', term_id,
           'exact', exact_micros, 'amount', amount_micros))::text
  FROM statement_lines
 WHERE cluster_id = @cluster_id AND serial = ANY (@serials::bigint[]) AND subscription_uid IS NULL
