-- Resource requests, for Offerings that charge by request. They are NULL in rows of earlier collectors, and if OpenCost
-- did not report them. NOT VALID skips a scan of the existing rows, which are all NULL.
ALTER TABLE provider_allocations
    ADD COLUMN cpu_core_request_avg NUMERIC,
    ADD COLUMN ram_bytes_request_avg NUMERIC,
    ADD CONSTRAINT requests_are_quantities CHECK (
        cpu_core_request_avg >= 0 AND cpu_core_request_avg < 'Infinity'
        AND ram_bytes_request_avg >= 0 AND ram_bytes_request_avg < 'Infinity') NOT VALID;

-- An earlier charge collector ignores an Offering's basis and would finalize amounts by usage. It writes usage_claims in
-- the transaction of an hour's first final charges and leaves this column false, so that transaction is rejected.
ALTER TABLE usage_claims ADD COLUMN basis_applied BOOLEAN NOT NULL DEFAULT false;

CREATE FUNCTION finops_require_basis() RETURNS trigger
    LANGUAGE plpgsql
AS $$
DECLARE
    offering TEXT;
BEGIN
    SELECT o.namespace || '/' || o.name INTO offering
      FROM offerings AS o
     WHERE o.cluster_id = NEW.cluster_id
       AND o.spec @? '$.pricing.resourcePricing[*] ? (@.basis == "Request" || @.basis == "Max")'
       AND EXISTS (SELECT FROM subscriptions AS s
                    WHERE s.cluster_id = o.cluster_id AND s.offering_uid = o.uid AND s.activated_at < NEW.hour + interval '1 hour')
     LIMIT 1;
    IF FOUND THEN
        RAISE EXCEPTION 'Offering % sets a basis, which this collector does not support: run the image of the current release', offering
            USING ERRCODE = 'feature_not_supported';
    END IF;
    RETURN NULL;
END
$$;

DO $$
BEGIN
    EXECUTE format('ALTER FUNCTION finops_require_basis() SET search_path = %I, pg_temp', current_schema());
END
$$;

CREATE TRIGGER require_basis
    AFTER INSERT ON usage_claims
    FOR EACH ROW WHEN (NOT NEW.basis_applied)
    EXECUTE FUNCTION finops_require_basis();
