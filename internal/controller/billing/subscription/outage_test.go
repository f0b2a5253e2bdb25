package subscription_test

import (
	"context"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/billing/subscription"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// TestOutage stops and restarts PostgreSQL. Activation and deactivation continue,
// and Synced reports the error. Afterwards the controller writes the missed changes
// once to the mirror, the Subscription history in the database.
func TestOutage(t *testing.T) {
	server := pgtest.NewServer(t)
	mgr, writes := apitest.Manager(t)
	r := startWithDatabase(t, mgr, writes, subscription.Settings{}, server.DSN)
	r.createOffering("basic")
	r.createOffering("vm")
	r.createOffering("disk", r.requiring("vm"))
	before := r.subscribe("before", "", "basic")
	vm, child, disk := r.subscribe("vm", "before", "vm"), r.subscribe("child", "before", "basic"), r.subscribe("disk", "before", "disk")
	for _, s := range []*v1alpha1.Subscription{before, vm, child, disk} {
		r.awaitState(s, billed)
	}

	server.Halt()
	unrecorded := func(l state) state { l.Synced = "False/ReconcileError"; return l }
	during := r.subscribe("during", "before", "basic")
	r.awaitState(during, unrecorded(billed))
	if got := message(during, v1alpha1.TypeSynced); !strings.Contains(got, "cannot use the mirror") || strings.Contains(got, server.DSN) {
		t.Errorf("unexpected Synced message %q", got)
	}
	if err := r.Delete(t.Context(), vm); err != nil {
		t.Fatal(err)
	}
	r.awaitState(vm, unrecorded(terminating))
	r.awaitState(disk, unrecorded(deactivated("CompatibilityRequirementNotMet")))
	if err := r.Delete(t.Context(), before); err != nil {
		t.Fatal(err)
	}
	r.awaitState(before, unrecorded(terminating))
	r.awaitState(child, unrecorded(deactivated("ParentDeactivated")))
	r.awaitState(during, unrecorded(deactivated("ParentDeactivated")))
	after := r.subscribe("after", "", "nothing")
	r.awaitState(after, unrecorded(blocked("OfferingNotFound")))

	server.Resume()
	for s, want := range map[*v1alpha1.Subscription]state{
		before: terminating, vm: terminating, after: blocked("OfferingNotFound"), disk: deactivated("CompatibilityRequirementNotMet"),
		child: deactivated("ParentDeactivated"), during: deactivated("ParentDeactivated"),
	} {
		r.awaitState(s, want)
		apitest.Eventually(t, "the mirror to catch up with "+s.Name, func(ctx context.Context) error {
			rows := r.rows(ctx, s)
			if len(rows) == 0 || rows[len(rows)-1].Ended != want.Deactivated || rows[len(rows)-1].Active != want.Activated {
				return fmt.Errorf("%+v", rows)
			}
			return nil
		})
	}
	if n := len(r.rows(t.Context(), during)); n != 1 {
		t.Errorf("got %d versions of the Subscription created during the outage, want 1", n)
	}
	written := map[string]int{}
	for _, s := range []*v1alpha1.Subscription{before, vm, child, disk, during, after} {
		written[s.Name] = len(r.rows(t.Context(), s))
	}
	r.awaitReconciles(30)
	for _, s := range []*v1alpha1.Subscription{before, vm, child, disk, during, after} {
		if diff := cmp.Diff(written[s.Name], len(r.rows(t.Context(), s))); diff != "" {
			t.Errorf("versions of %s: -want +got:\n%s", s.Name, diff)
		}
	}
	r.checkInvariants(server.DSN)
}

// PostgreSQL is running but rejects writes. The controller must behave as in
// TestOutage.
func TestDatabaseRejectsWrites(t *testing.T) {
	for name, fault := range pgtest.Faults() {
		if name == "TooManyConnections" {
			continue // The controllers need only one connection.
		}
		t.Run(name, func(t *testing.T) {
			db, dsn, begin := fault.Setup(t)
			mgr, writes := apitest.Manager(t)
			r := startWithDatabase(t, mgr, writes, subscription.Settings{}, dsn)
			r.createOffering("vm")
			vm := r.subscribe("vm", "", "vm")
			r.awaitState(vm, billed)

			end := begin()
			r.pool.Reset() // Database settings apply only to new sessions.
			unrecorded := func(l state) state { l.Synced = "False/ReconcileError"; return l }
			during := r.subscribe("during", "vm", "vm", func(s *v1alpha1.Subscription) {
				s.Annotations = map[string]string{"note": incompressibleText()}
			})
			r.awaitState(during, unrecorded(billed))
			// A write that was in flight when the fault began may fail with a different error.
			apitest.Eventually(t, "the error in Synced", func(ctx context.Context) error {
				if err := r.Get(ctx, client.ObjectKeyFromObject(during), during); err != nil {
					return err
				}
				if got := message(during, v1alpha1.TypeSynced); !strings.Contains(got, fault.Message) {
					return fmt.Errorf("%s\nSynced message = %q, want it to contain %q", fault.Reason, got, fault.Message)
				}
				return nil
			})
			if err := r.Delete(t.Context(), vm); err != nil {
				t.Fatal(err)
			}
			r.awaitState(vm, unrecorded(terminating))
			r.awaitState(during, unrecorded(deactivated("ParentDeactivated")))

			end()
			r.pool.Reset()
			for s, want := range map[*v1alpha1.Subscription]state{vm: terminating, during: deactivated("ParentDeactivated")} {
				r.awaitState(s, want)
				apitest.Eventually(t, "the mirror to catch up with "+s.Name, func(ctx context.Context) error {
					if rows := r.rows(ctx, s); len(rows) == 0 || !rows[len(rows)-1].Ended {
						return fmt.Errorf("%+v", rows)
					}
					return nil
				})
			}
			r.checkInvariants(db.DSN)
		})
	}
}

// incompressibleText returns 100 KiB of random text.
func incompressibleText() string {
	noise := make([]byte, 50<<10)
	_, _ = rand.NewChaCha8([32]byte{}).Read(noise) // It never fails.
	return hex.EncodeToString(noise)
}
