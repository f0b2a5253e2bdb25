package provider

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// At startup, the controller stores its lifecycle flags (rules) and each Subscription's
// namespace UID in the database. A restart with other flags must replace the rules.
//
// Of two deleted Subscriptions, "earlier" was first stored one second before the
// namespace was created, so it belonged to a previous namespace of that name. Only "own"
// must get the UID.
func TestControllerRecordsRulesAndNamespaces(t *testing.T) {
	g, ns := newFixture(t), &corev1.Namespace{}
	if err := g.Get(t.Context(), client.ObjectKey{Name: apitest.Namespace(t, g)}, ns); err != nil {
		t.Fatal(err)
	}
	if _, err := g.db.Pool.Exec(t.Context(), `
		INSERT INTO subscriptions (cluster_id, uid, namespace, name, generation, content_hash, spec, offering_namespace, offering_name, valid_from, deleted_at)
		SELECT 'blue', md5(name)::uuid, $1, name, 1, 'hash', '{}', $1, 'basic', $2::timestamptz + shift::interval, $2
		  FROM (VALUES ('earlier', '-1s'), ('earlier', '0s'), ('own', '0s')) AS version (name, shift)`, ns.Name, ns.CreationTimestamp.Time); err != nil {
		t.Fatal(err)
	}
	await := func(want, sql string, args ...any) {
		t.Helper()
		apitest.Eventually(t, want, func(context.Context) error {
			if got := g.lines(sql, args...); !slices.Equal(got, []string{want}) {
				return fmt.Errorf("got %q", got)
			}
			return nil
		})
	}
	for _, step := range []struct{ flags, want string }{
		{"--enforce-allow-override --target-same-namespace-only --target-kinds=v1/Pod", "t,f,t,{v1/Pod}"},
		{"--detect-parent-cycles --target-same-namespace-only", "f,t,t,{}"},
	} {
		p := launch(t, g.environment(&faultProxy{}, "blue", nil), strings.Fields("--health-probe-bind-address=0 "+step.flags)...)
		await(step.want, `SELECT concat_ws(',', enforce_allow_override, detect_parent_cycles, target_same_namespace_only, target_kinds) FROM controller_rules`)
		await("own", `SELECT name FROM subscriptions JOIN subscription_namespaces ON subscription_uid = uid WHERE namespace_uid::text = $1`, string(ns.UID))
		if err := p.Process.Kill(); err != nil {
			t.Fatal(err)
		}
		p.exitCode()
	}
}
