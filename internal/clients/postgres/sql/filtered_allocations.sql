-- Continues a WITH clause, and limits what usage_matches.sql reads to a SourceFilter.
, provider_allocations AS NOT MATERIALIZED (
    SELECT *
      FROM provider_allocations
     WHERE
{{passes_filter}}
)
