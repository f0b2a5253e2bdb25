INSERT INTO cloud_exports (cluster_id, source, period, delivered_at, checked_at, covered_until, row_count, tagged_rows, stray_rows, digest, settings, sample, replaced)
VALUES (@cluster_id, @source, @period, @delivered_at, @checked_at, @covered_until, @rows, @tagged_rows, @stray_rows, @digest, @settings, @sample, @replaced)
    ON CONFLICT (cluster_id, source, period) DO UPDATE
   SET delivered_at = excluded.delivered_at, checked_at = excluded.checked_at, covered_until = excluded.covered_until, row_count = excluded.row_count,
       tagged_rows = excluded.tagged_rows, stray_rows = excluded.stray_rows, digest = excluded.digest,
       settings = excluded.settings, sample = excluded.sample, replaced = excluded.replaced
