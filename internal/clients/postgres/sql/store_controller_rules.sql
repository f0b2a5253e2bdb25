INSERT INTO controller_rules AS stored (cluster_id, updated_at, enforce_allow_override, detect_parent_cycles,
                                        target_same_namespace_only, target_kinds)
VALUES (@cluster_id, @updated_at, @enforce_allow_override, @detect_parent_cycles,
        @target_same_namespace_only, coalesce(@target_kinds::text[], '{}'))
    ON CONFLICT (cluster_id) DO UPDATE
   SET updated_at = excluded.updated_at,
       enforce_allow_override = excluded.enforce_allow_override,
       detect_parent_cycles = excluded.detect_parent_cycles,
       target_same_namespace_only = excluded.target_same_namespace_only,
       target_kinds = excluded.target_kinds
 WHERE (stored.enforce_allow_override, stored.detect_parent_cycles, stored.target_same_namespace_only, stored.target_kinds)
       <> (excluded.enforce_allow_override, excluded.detect_parent_cycles, excluded.target_same_namespace_only, excluded.target_kinds);
