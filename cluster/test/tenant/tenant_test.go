package tenant

import (
	"cmp"
	"fmt"
	"os"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
)

// exampleTenant is the Tenant of the example.
func exampleTenant(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile(render.file("examples", "tenant", "tenant.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	_, tenant, _ := strings.Cut(string(text), "\n---\n") // Skip the Namespace.
	return tenant
}

// tenantWithSpec returns the example Tenant with a different plan and add-ons.
func tenantWithSpec(t *testing.T, spec string) string {
	t.Helper()
	tenant := strings.Replace(exampleTenant(t), "  plan: standard\n", "  "+spec+"\n", 1)
	if !strings.Contains(tenant, spec) {
		t.Fatalf("the example's Tenant has no plan to replace:\n%s", tenant)
	}
	return tenant
}

// A subscription describes an observed composed Subscription.
type subscription struct {
	resource   string // Resource name in the Composition.
	name       string
	offering   string
	conditions string
	status     string // Status fields other than conditions.
}

const conditionMeta = "lastTransitionTime: '2031-03-03T08:20:00Z', observedGeneration: 1"

func condition(t, status, reason, message string) string {
	return fmt.Sprintf("    - {type: %s, status: '%s', reason: %s, message: '%s', %s}\n", t, status, reason, message, conditionMeta)
}

const synced = "    - {type: Synced, status: 'True', reason: ReconcileSuccess, message: '', " + conditionMeta + "}\n"

func (s subscription) String() string {
	return fmt.Sprintf(`---
apiVersion: finops.stakater.com/v1alpha1
kind: Subscription
metadata:
  name: %s
  namespace: shop
  annotations: {crossplane.io/composition-resource-name: %s}
spec:
  offeringRef: {name: %s, namespace: catalogue}
status:
%s  conditions:
%s`, s.name, s.resource, s.offering, s.status, s.conditions)
}

var active = condition("Ready", "True", "ActivationSucceeded", "") + condition("Active", "True", "ActivationSucceeded", "") + synced

const (
	activeStatus      = "  ready: 'True'\n  activatedAt: '2031-03-03T08:20:01Z'\n"
	deactivatedStatus = "  ready: 'False'\n  activatedAt: '2031-03-03T08:20:01Z'\n  deactivatedAt: '2031-03-03T10:30:00Z'\n"
)

func newSubscription(resource, offering, status, conditions string) subscription {
	return subscription{resource: resource, name: "acme-" + resource, offering: offering, status: status, conditions: conditions}
}

func existing(s ...subscription) string {
	var text strings.Builder
	for _, sub := range s {
		text.WriteString(sub.String())
	}
	return text.String()
}

// Each case renders a Tenant with the given observed Subscriptions and compares
// the result with testdata/<case>.yaml. The costs are arbitrary amounts in micros
// (millionths of the currency) that the Composition only copies.
func TestConformanceRender(t *testing.T) {
	startRenderer(t)
	plan := newSubscription("standard", "platform-standard", activeStatus+`  costs:
    - {granularity: hour, start: '2031-03-03T12:00:00Z', endExclusive: '2031-03-03T13:00:00Z', current: 47135, projected: 400000}
    - {granularity: day, start: '2031-03-03T00:00:00Z', endExclusive: '2031-03-04T00:00:00Z', current: 1653514, projected: 6266444}
    - {granularity: month, start: '2031-03-01T00:00:00Z', endExclusive: '2031-04-01T00:00:00Z', current: 1653514, projected: 275066444}
`, active+condition("CostsResolved", "True", "FromDB", "currency=EUR"))
	backup := newSubscription("standard-backup", "backup", activeStatus, active)
	audit := newSubscription("standard-audit", "audit", activeStatus, active)
	uncovered := newSubscription("standard-audit", "audit", "  ready: 'False'\n", condition("Ready", "False", "CompatibilityRequirementNotMet", "")+synced)
	web := newSubscription("standard-web", "managed-web", "  ready: 'False'\n", condition("Ready", "False", "TargetNotFound", "")+synced)
	parentDeactivated := condition("Ready", "False", "ValidationSucceeded", "deactivated: ParentDeactivated") + condition("Active", "False", "ParentDeactivated", "") + synced

	const planOnly, audited = "plan: standard", "plan: standard\n  addOns: {backup: true, audit: true}"

	cases := map[string]struct {
		reason      string
		spec        string
		composition string // Defaults to the example Composition.
		observed    string
	}{
		"new":           {reason: "A new Tenant composes only the plan, with its usage sources.", spec: planOnly},
		"costs":         {reason: "The Tenant is ready with its plan, and reports the monthly cost.", spec: planOnly, observed: existing(plan)},
		"audited":       {reason: "Add-ons are children of the plan.", spec: audited},
		"audited-waits": {reason: "A pending add-on makes the Tenant not ready and reports why.", spec: audited, observed: existing(plan, backup, uncovered)},
		"audited-ready": {reason: "A Tenant is ready when all composed resources are ready.", spec: audited, observed: existing(plan, backup, audit)},
		"web":           {reason: "The target is the Deployment in the Tenant's namespace.", spec: "plan: standard\n  addOns: {backup: true, web: true}", observed: existing(plan, backup, web)},
		"add-on-cancelled": {
			reason: "A disabled add-on is no longer desired, but stays in the status until the next reconcile.",
			spec:   "plan: standard\n  addOns: {backup: true, audit: false}", observed: existing(plan, backup, audit),
		},
		"add-on-taken-out": {reason: "Removing the field also disables the add-on.", spec: planOnly, observed: existing(plan, backup)},
		"business":         {reason: "Changing the plan replaces every Subscription.", spec: "plan: business\n  addOns: {backup: true}", observed: existing(plan, backup)},
		"exact": {
			reason: "Exact proration selects other Offerings under the same names, and seats become a quantity.",
			spec:   "plan: business\n  proration: Exact\n  seats: 100000\n  addOns: {backup: true, audit: true, web: true}",
		},
		"plan-withdrawn": {
			reason: "Removing the plan deactivates its children and leaves the Tenant not ready.", spec: audited, composition: render.compositionWithoutPlan(t),
			observed: existing(newSubscription("standard-backup", "backup", deactivatedStatus, parentDeactivated), newSubscription("standard-audit", "audit", deactivatedStatus, parentDeactivated)),
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			golden(t, tc.reason, name+".yaml", render.run(t, tenantWithSpec(t, tc.spec), cmp.Or(tc.composition, render.composition()), tc.observed))
		})
	}
}

// Resources and filters must correspond one to one, because an unfiltered resource
// is composed for every Tenant.
func TestConformanceFilters(t *testing.T) {
	startRenderer(t)
	text, err := os.ReadFile(render.composition())
	if err != nil {
		t.Fatal(err)
	}
	resources, filters, _ := strings.Cut(string(text), "    - step: what-is-ordered\n")
	_, resources, _ = strings.Cut(resources, "        resources:\n")
	names := func(text string) (found []string) {
		for line := range strings.Lines(text) {
			if name, ok := strings.CutPrefix(line, "          - name: "); ok {
				found = append(found, name)
			}
		}
		return found
	}
	if diff := gocmp.Diff(names(resources), names(filters)); diff != "" || len(names(resources)) < 8 {
		t.Errorf("%d resources; -resources, +filters:\n%s", len(names(resources)), diff)
	}
}

// A Tenant copies its Subscription's conditions and readiness.
func TestConformanceReasons(t *testing.T) {
	startRenderer(t)
	pending := func(reason, message string) string { return condition("Ready", "False", reason, message) + synced }
	activeNotReady := func(reason, message string) string {
		return condition("Ready", "False", reason, message) + condition("Active", "True", "ActivationSucceeded", "") + synced
	}
	deactivated := func(reason string) string {
		return condition("Ready", "False", "ValidationSucceeded", "deactivated: "+reason) + condition("Active", "False", reason, "") + synced
	}
	const pendingStatus, notReadyStatus = "  ready: 'False'\n", "  ready: 'False'\n  activatedAt: '2031-03-03T08:20:01Z'\n"
	cases := []struct {
		name               string
		status, conditions string
		ready              bool
	}{
		{name: "new", status: "  activatedAt: null\n", conditions: synced},
		{name: "offering missing", status: pendingStatus, conditions: pending("OfferingNotFound", "offering catalogue/platform-standard not found")},
		{name: "offering not ready", status: pendingStatus, conditions: pending("OfferingNotReady", "")},
		{name: "parent missing", status: pendingStatus, conditions: pending("ParentSubscriptionNotFound", "")},
		{name: "parent not ready", status: pendingStatus, conditions: pending("ParentSubscriptionNotReady", "")},
		{name: "parent ended", status: pendingStatus, conditions: pending("ParentSubscriptionDeactivated", "")},
		{name: "its own parent", status: pendingStatus, conditions: pending("CircularDependencyDetected", "")},
		{name: "not covered", status: pendingStatus, conditions: pending("CompatibilityRequirementNotMet", "required offering catalogue/backup not covered by an active subscription in the family")},
		{name: "target missing", status: pendingStatus, conditions: pending("TargetNotFound", "")},
		{name: "its own target", status: pendingStatus, conditions: pending("TargetIsSelfReference", "")},
		{name: "validation error", status: pendingStatus, conditions: pending("ValidationError", "")},
		{name: "active", status: activeStatus, conditions: active, ready: true},
		{name: "orphan", status: activeStatus, conditions: condition("Ready", "True", "Orphaned", "") + condition("Active", "True", "Orphaned", "") + synced, ready: true},
		{name: "active, offering missing", status: notReadyStatus, conditions: activeNotReady("OfferingNotFound", "")},
		{name: "active, validation error", status: notReadyStatus, conditions: activeNotReady("ValidationError", "")},
		{name: "active, not synced", status: activeStatus, ready: true, conditions: condition("Ready", "True", "ActivationSucceeded", "") + condition("Active", "True", "ActivationSucceeded", "") +
			condition("Synced", "False", "ReconcileError", "the database does not answer")},
		{name: "ended with its parent", status: deactivatedStatus, conditions: deactivated("ParentDeactivated")},
		{name: "ended without cover", status: deactivatedStatus, conditions: deactivated("CompatibilityRequirementNotMet")},
		{name: "ended with its target", status: deactivatedStatus, conditions: deactivated("TargetNotFound")},
		{name: "deleted", status: deactivatedStatus, conditions: deactivated("MarkedForDeletion") + condition("Deleting", "False", "WaitingForCollectionJob", "DeletionBlocked: waiting for a SubscriptionChargeCollection run to settle the charges")},
	}
	var all strings.Builder
	for _, tc := range cases {
		got := render.run(t, exampleTenant(t), render.composition(), newSubscription("standard", "platform-standard", tc.status, tc.conditions).String())
		tenant, _, _ := strings.Cut(strings.TrimPrefix(got, "---\n"), "---\n")
		_, _ = fmt.Fprintf(&all, "--- # %s\n%s", tc.name, tenant)
		if ready := strings.Contains(tenant, "    reason: Available\n    status: \"True\"\n    type: Ready\n"); ready != tc.ready {
			t.Errorf("%s: the Tenant is ready: want %v, got %v:\n%s", tc.name, tc.ready, ready, tenant)
		}
	}
	golden(t, "The Tenant's status reflects each Subscription state.", "reasons.yaml", all.String())
}
