CREATE OR REPLACE TRIGGER offering_version_is_history
    BEFORE UPDATE OF id, generation, valid_from, uid, cluster_id, namespace, name, content_hash, spec, resolved_pricing,
        labels, annotations ON offerings
    FOR EACH ROW
    EXECUTE FUNCTION finops_refuse_change('a version is history; only deleted_at may be set');
ALTER TABLE offerings ENABLE ALWAYS TRIGGER offering_version_is_history;

CREATE OR REPLACE TRIGGER subscription_version_is_history
    BEFORE UPDATE OF id, generation, valid_from, activated_at, deactivated_at, uid, offering_uid, parent_uid,
        cluster_id, namespace, name, content_hash, offering_namespace, offering_name, parent_namespace, parent_name,
        compatibility_root, spec, namespace_labels, labels, annotations ON subscriptions
    FOR EACH ROW
    EXECUTE FUNCTION finops_refuse_change('a version is history; only deleted_at may be set');
ALTER TABLE subscriptions ENABLE ALWAYS TRIGGER subscription_version_is_history;
