-- A logical subscriber applies an update to every column, so setting deleted_at there fired these triggers and stopped
-- replication. Reject an update only if it changes a protected value.
CREATE OR REPLACE TRIGGER offering_version_is_history
    BEFORE UPDATE OF id, generation, valid_from, uid, cluster_id, namespace, name, content_hash, spec, resolved_pricing,
        labels, annotations ON offerings
    FOR EACH ROW WHEN (
        (OLD.id, OLD.generation, OLD.valid_from, OLD.uid, OLD.cluster_id, OLD.namespace, OLD.name, OLD.content_hash,
         OLD.spec, OLD.resolved_pricing, OLD.labels, OLD.annotations)
        IS DISTINCT FROM
        (NEW.id, NEW.generation, NEW.valid_from, NEW.uid, NEW.cluster_id, NEW.namespace, NEW.name, NEW.content_hash,
         NEW.spec, NEW.resolved_pricing, NEW.labels, NEW.annotations))
    EXECUTE FUNCTION finops_refuse_change('a version is history; only deleted_at may be set');
ALTER TABLE offerings ENABLE ALWAYS TRIGGER offering_version_is_history;

CREATE OR REPLACE TRIGGER subscription_version_is_history
    BEFORE UPDATE OF id, generation, valid_from, activated_at, deactivated_at, uid, offering_uid, parent_uid,
        cluster_id, namespace, name, content_hash, offering_namespace, offering_name, parent_namespace, parent_name,
        compatibility_root, spec, namespace_labels, labels, annotations ON subscriptions
    FOR EACH ROW WHEN (
        (OLD.id, OLD.generation, OLD.valid_from, OLD.activated_at, OLD.deactivated_at, OLD.uid, OLD.offering_uid,
         OLD.parent_uid, OLD.cluster_id, OLD.namespace, OLD.name, OLD.content_hash, OLD.offering_namespace,
         OLD.offering_name, OLD.parent_namespace, OLD.parent_name, OLD.compatibility_root, OLD.spec,
         OLD.namespace_labels, OLD.labels, OLD.annotations)
        IS DISTINCT FROM
        (NEW.id, NEW.generation, NEW.valid_from, NEW.activated_at, NEW.deactivated_at, NEW.uid, NEW.offering_uid,
         NEW.parent_uid, NEW.cluster_id, NEW.namespace, NEW.name, NEW.content_hash, NEW.offering_namespace,
         NEW.offering_name, NEW.parent_namespace, NEW.parent_name, NEW.compatibility_root, NEW.spec,
         NEW.namespace_labels, NEW.labels, NEW.annotations))
    EXECUTE FUNCTION finops_refuse_change('a version is history; only deleted_at may be set');
ALTER TABLE subscriptions ENABLE ALWAYS TRIGGER subscription_version_is_history;
