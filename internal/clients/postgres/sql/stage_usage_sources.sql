INSERT INTO usage_sources (subscription, ordinal, uid, source_hash, first_window, end_window, namespace, kind, controller, pod)
{{expand_usage_sources}}
