-- Records a run of the CostJob and returns its first month. A first CostJob skips all closed months. One that
-- replaces another continues its queue, but not before the previous month.
INSERT INTO month_close_progress AS p (cluster_id, costjob_uid, first_month, queued_until)
VALUES (@cluster_id, @uid, coalesce(@first_month::timestamptz, @previous_month), @first_open)
    ON CONFLICT (cluster_id) DO UPDATE
   SET costjob_uid = excluded.costjob_uid,
       replaced = p.replaced OR p.costjob_uid <> excluded.costjob_uid,
       first_month = CASE WHEN p.costjob_uid = excluded.costjob_uid THEN coalesce(@first_month, p.first_month) ELSE excluded.first_month END,
       queued_until = CASE WHEN p.costjob_uid = excluded.costjob_uid THEN p.queued_until
                           ELSE greatest(p.queued_until, least(excluded.queued_until, @previous_month)) END
RETURNING first_month, replaced
