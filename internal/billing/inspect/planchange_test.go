package inspect

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// listed serves fixed lists.
type listed struct {
	client.Reader

	offerings     v1alpha1.OfferingList
	subscriptions v1alpha1.SubscriptionList
}

func (l *listed) List(_ context.Context, into client.ObjectList, _ ...client.ListOption) error {
	switch list := into.(type) {
	case *v1alpha1.OfferingList:
		l.offerings.DeepCopyInto(list)
	case *v1alpha1.SubscriptionList:
		l.subscriptions.DeepCopyInto(list)
	}
	return nil
}

func month(m time.Month) time.Time { return time.Date(2027, m, 1, 0, 0, 0, 0, time.UTC) }

func named(name string) v1alpha1.ObjectReference {
	return v1alpha1.ObjectReference{Namespace: "ns", Name: name}
}

// newListed has a plan with the add-ons db and app, which requires the Offering db1.
func newListed() *listed {
	l := &listed{}
	for name, price := range map[string]int64{"old": 100e6, "new": 120e6, "db1": 1e6, "db2": 1e6, "app": 1e6} {
		o := v1alpha1.Offering{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: name}, Status: v1alpha1.OfferingStatus{Ready: metav1.ConditionTrue}}
		o.Spec.Pricing.SubscriptionFee = &v1alpha1.SubscriptionFee{TickAlignment: "MonthBoundary", Period: "1", PriceMicros: price, Currency: "EUR", Proration: "Exact"}
		if name == "app" {
			o.Spec.Compatibility = &v1alpha1.Compatibility{RequiredOfferings: []v1alpha1.ObjectReference{named("db1")}}
		}
		l.offerings.Items = append(l.offerings.Items, o)
	}
	for _, fields := range [][3]string{{"plan", "old"}, {"db", "db1", "plan"}, {"app", "app", "plan"}} {
		s := v1alpha1.Subscription{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: fields[0], UID: types.UID(fields[0])}}
		s.Spec.OfferingRef, s.Status.ActivatedAt, s.Status.CompatibilityRoot = named(fields[1]), &metav1.Time{Time: month(time.January)}, "plan"
		if fields[2] != "" {
			s.Spec.Parent = &v1alpha1.SubscriptionParent{SubscriptionRef: named(fields[2])}
		}
		l.subscriptions.Items = append(l.subscriptions.Items, s)
	}
	return l
}

func (l *listed) change(t *testing.T, from, to string, at time.Month) (PlanChange, error) {
	t.Helper()
	return ChangePlan(t.Context(), l, PlanRequest{From: []string{from}, To: []string{to}, At: month(at), Now: month(time.January)})
}

func (l *listed) apply(manifests []Manifest) {
	var all []v1alpha1.Subscription
	for _, m := range manifests {
		s := v1alpha1.Subscription{ObjectMeta: m.Metadata, Spec: m.Spec}
		s.UID = types.UID(s.Name)
		for _, existing := range l.subscriptions.Items {
			if existing.Name == s.Name {
				s.Status = existing.Status
			}
		}
		all = append(all, s)
	}
	l.subscriptions.Items = all
}

func describe(manifests []Manifest) (lines []string) {
	for _, m := range manifests {
		line := m.Metadata.Name + " to " + m.Spec.OfferingRef.Name
		if p := m.Spec.Parent; p != nil {
			line += " below " + p.SubscriptionRef.Name
		}
		if at := m.Spec.StartsAt; at != nil {
			line += " from " + at.Month().String()
		}
		if at := m.Spec.EndsAt; at != nil {
			line += " until " + at.Month().String()
		}
		lines = append(lines, line)
	}
	return lines
}

func TestChangePlanCopiesTheFamily(t *testing.T) {
	l := newListed()
	db := &l.subscriptions.Items[1]
	db.Labels = map[string]string{"team": "web", "velero.io/restore-name": "r"}
	db.Spec.EndsAt, db.Spec.UsageSources = &metav1.Time{Time: month(time.June)}, []v1alpha1.UsageSource{{Namespace: "shop"}}
	db.Spec.Quantities = []v1alpha1.Quantity{{Meter: "storage", Value: "20"}}
	db.Spec.Lifecycle = &v1alpha1.SubscriptionLifecycle{OnParentDeactivate: "Orphan", TargetRef: &v1alpha1.TargetReference{
		APIVersion: "finops.stakater.com/v1alpha1", Kind: "Subscription", Namespace: "ns", Name: "plan",
	}}
	change, err := l.change(t, "old", "ns/new", time.February)
	if err != nil {
		t.Fatal(err)
	}
	want := db.Spec.DeepCopy()
	want.StartsAt, want.Parent.SubscriptionRef.Name, want.Lifecycle.TargetRef.Name = &metav1.Time{Time: month(time.February)}, "plan-20270201", "plan-20270201"
	got := change.Manifests[2]
	if diff := cmp.Diff(*want, got.Spec) + cmp.Diff(map[string]string{"team": "web"}, got.Metadata.Labels); diff != "" {
		t.Errorf("the copy of db: -want +got:\n%s", diff)
	}
	if f := change.Fees[0]; f.Before["EUR"] != 100e6 || f.After["EUR"] != 120e6 || f.Difference["EUR"] != 20e6 {
		t.Errorf("February: got %+v, want 120 instead of 100", f)
	}

	// Repeating the command with another time moves the change.
	l.apply(change.Manifests)
	if change, err = l.change(t, "old", "new", time.March); err != nil {
		t.Fatal(err)
	}
	moved := []string{
		"plan-20270201 to new from March", "app-20270201 to app below plan-20270201 from March", "db-20270201 to db1 below plan-20270201 from March until June",
		"plan to old until March", "app to app below plan until March", "db to db1 below plan until March",
	}
	if diff := cmp.Diff(moved, describe(change.Manifests)); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestChangePlanRefusesAndSkips(t *testing.T) {
	cases := map[string]struct {
		from, to string
		edit     func(*listed)
		want     string
	}{
		"LostCoverage": {"db1", "db2", func(*listed) {}, "WouldEnd ns/app"},
		"Uncovered":    {"old", "app", func(*listed) {}, "WouldNotStart ns/plan"},
		"Unknown":      {"old", "nwe", func(*listed) {}, `invalid --to "nwe"`},
		"Retired": {"old", "new", func(l *listed) {
			for i := range l.offerings.Items {
				l.offerings.Items[i].Annotations = map[string]string{v1alpha1.AnnotationAllowedNamespaces: ""}
			}
		}, "OfferingUnusable ns/plan"},
		"Composed": {"old", "new", func(l *listed) {
			l.subscriptions.Items[1].OwnerReferences = []metav1.OwnerReference{{Kind: "Tenant", Name: "acme", Controller: new(true)}}
		}, "0 manifests [ns/plan is left unchanged: Tenant acme owns ns/db"},
		"Cancelled": {"old", "new", func(l *listed) {
			l.subscriptions.Items[0].Spec.EndsAt = &metav1.Time{Time: month(time.February)}
		}, "0 manifests []"},
		"FullLastPeriod": {"old", "new", func(l *listed) {
			for i := range l.offerings.Items {
				fee := l.offerings.Items[i].Spec.Pricing.SubscriptionFee
				fee.Period, fee.Proration = "3", ""
			}
		}, "6 manifests [ns/plan: the fee is charged until 2027-04-01T00:00:00Z"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			l := newListed()
			tc.edit(l)
			change, err := l.change(t, tc.from, tc.to, time.February)
			got := fmt.Sprint(len(change.Manifests), " manifests ", change.Warnings)
			if refusal, refused := errors.AsType[*bill.RefusalError](err); refused {
				got = refusal.Blockers[0].Reason + " " + refusal.Blockers[0].Subject
			} else if err != nil {
				got = err.Error()
			}
			if !strings.HasPrefix(got, tc.want) {
				t.Errorf("got %q, want the prefix %q", got, tc.want)
			}
		})
	}
}

// The add-ons keep their Offerings, which have an allowance too.
func TestChangePlanWarnsOfASecondAllowance(t *testing.T) {
	const (
		ten    = `{"included": "10"}`
		tiers  = `{"tiers": {"mode": "Graduated", "steps": [{"upTo": "5", "factorMilli": 0}, {"factorMilli": 1000}]}}`
		prefix = "ns/plan: 2027-02 gets the monthly terms of cpuHour twice, each in full: "
		fix    = " from ns/new; to avoid that, use --at 2027-03-01"
	)
	for name, tc := range map[string]struct {
		old, next string
		day       int
		want      []string
	}{
		"Included":     {ten, `{"included": "20"}`, 15, []string{prefix + "10 included from ns/old, and 20 included" + fix}},
		"Tiers":        {ten, tiers, 15, []string{prefix + "10 included from ns/old, and tiers that count from zero" + fix}},
		"OnlyOne":      {ten, `{"roundUpTo": "1"}`, 15, nil},
		"StartOfMonth": {ten, ten, 1, nil},
	} {
		t.Run(name, func(t *testing.T) {
			l := newListed()
			for i := range l.offerings.Items {
				o := &l.offerings.Items[i]
				monthly := map[string]string{"old": tc.old, "new": tc.next, "db1": ten, "db2": ten, "app": ten}[o.Name]
				if err := json.Unmarshal([]byte(`[{"name": "cpuHour", "monthly": `+monthly+`}]`), &o.Spec.Pricing.ResourcePricing); err != nil {
					t.Fatal(err)
				}
			}
			q := PlanRequest{From: []string{"old"}, To: []string{"new"}, At: month(time.February).AddDate(0, 0, tc.day-1), Now: month(time.January)}
			change, err := ChangePlan(t.Context(), l, q)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tc.want, change.Warnings); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}
		})
	}
}
