-- The uid of each Subscription's namespace, written once by the controller. A namespace that is deleted and created
-- again has the same name, but is another account.
CREATE TABLE subscription_namespaces (
    subscription_uid  UUID NOT NULL,
    namespace_uid     UUID NOT NULL,
    cluster_id        TEXT COLLATE "C" NOT NULL,

    CONSTRAINT subscription_namespaces_pkey PRIMARY KEY (cluster_id, subscription_uid),
    CONSTRAINT cluster_is_named CHECK (cluster_id <> '')
);

CREATE INDEX subscription_namespaces_by_namespace ON subscription_namespaces (cluster_id, namespace_uid);
