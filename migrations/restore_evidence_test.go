package migrations_test

import (
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// Earlier releases linked an object to a record by its name alone. Only the links with
// evidence of a restore may join accounts.
func TestEvidenceOfEarlierRestores(t *testing.T) {
	dsn := pgtest.Empty(t)
	m, conn := newMigrator(t, dsn), connect(t, dsn)
	if err := m.Migrate(34); err != nil {
		t.Fatal(err)
	}
	// Times are days in January. All records were activated on the first.
	_, err := conn.Exec(t.Context(), `
		INSERT INTO subscriptions (cluster_id, uid, namespace, name, generation, content_hash, spec, offering_namespace,
		                           offering_name, activated_at, valid_from, deleted_at, labels)
		SELECT 'blue', md5(name)::uuid, 'acme', name, 1, gen_random_uuid(), '{}', 'acme', 'plan', '2027-01-01',
		       make_date(2027, 1, day), make_date(2027, 1, deleted), jsonb_build_object(label, 'nightly')
		  FROM (VALUES ('status', 1, NULL, 'app'), ('namesake', 1, NULL, 'app'), ('deleted', 1, 2, 'app'), ('taken', 1, NULL, 'app'),
		               ('twice', 1, NULL, 'app'), ('twice', 4, NULL, 'velero.io/restore-name'), ('twice', 6, NULL, 'app'))
		       AS v (name, day, deleted, label);
		INSERT INTO subscription_restores (cluster_id, uid, original_uid, restored_at, activated_at)
		SELECT 'blue', md5(name || day)::uuid, md5(name)::uuid, make_date(2027, 1, day), make_date(2027, 1, activated)
		  FROM (VALUES ('status', 3, 1), ('namesake', 3, 3), ('deleted', 3, 1), ('twice', 3, NULL), ('twice', 5, NULL),
		               ('taken', 3, NULL), ('taken', 5, 1)) AS v (name, day, activated);
		INSERT INTO subscription_namespaces (cluster_id, subscription_uid, namespace_uid)
		VALUES ('blue', md5('taken')::uuid, md5('former')::uuid), ('blue', md5('taken3')::uuid, md5('current')::uuid)`)
	if err != nil {
		t.Fatal(err)
	}
	if err := m.Up(); err != nil {
		t.Fatal(err)
	}
	var got string
	err = conn.QueryRow(t.Context(), `
		SELECT string_agg(DISTINCT concat_ws(' ', s.name, extract(day FROM r.restored_at), e.kind), ', ')
		  FROM restore_evidence AS e JOIN subscription_restores AS r USING (uid) JOIN subscriptions AS s ON s.uid = e.original_uid`).Scan(&got)
	if want := "status 3 status, twice 3 label"; err != nil || got != want {
		t.Errorf("got %q, want %q; error %v", got, want, err)
	}
}
