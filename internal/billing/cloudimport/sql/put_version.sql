INSERT INTO cloud_exports (cluster_id, source, period, delivered_at, checked_at, covered_until, row_count, tagged_rows, stray_rows, digest, settings, sample, replaced,
                           stray_sample, ends)
VALUES (@cluster_id, @source, @period, @delivered_at, @checked_at, @covered_until, @rows, @tagged_rows, @stray_rows, @digest, @settings, @sample, @replaced,
        @stray_sample, @ends)
    ON CONFLICT (cluster_id, source, period) DO UPDATE
   SET delivered_at = excluded.delivered_at, checked_at = excluded.checked_at, covered_until = excluded.covered_until, row_count = excluded.row_count,
       tagged_rows = excluded.tagged_rows, stray_rows = excluded.stray_rows, digest = excluded.digest,
       settings = excluded.settings, sample = excluded.sample, replaced = excluded.replaced,
       stray_sample = excluded.stray_sample, ends = excluded.ends, ignored_at = NULL, ignored_cause = NULL
