package objects

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// GateSubscription converts a Subscription to the input of package gate, which decides
// when Subscriptions activate and deactivate.
func GateSubscription(s *v1alpha1.Subscription) gate.Subscription {
	g := gate.Subscription{
		UID:      string(s.UID),
		Key:      ref.Key{Namespace: s.Namespace, Name: s.Name},
		Offering: key(s.Spec.OfferingRef),
		Deleting: s.DeletionTimestamp != nil,
		Root:     s.Status.CompatibilityRoot,
	}
	if s.Spec.Parent != nil {
		parent := key(s.Spec.Parent.SubscriptionRef)
		g.Parent = &parent
	}
	if l := s.Spec.Lifecycle; l != nil {
		policy := gate.Policy(l.OnParentDeactivate)
		g.OnParentDeactivate = &policy
		g.Target = GateTarget(l.TargetRef)
	}
	g.TargetGate = gate.TargetGate(s.Annotations[v1alpha1.AnnotationTargetGate])
	if at := s.Status.ActivatedAt; at != nil {
		g.ActivatedAt = &at.Time
	}
	if at := s.Status.DeactivatedAt; at != nil {
		g.DeactivatedAt = &at.Time
	}
	g.StartsAt = date(s.Spec.StartsAt)
	g.EndsAt = date(s.Spec.EndsAt)
	for i := range s.Status.Conditions {
		switch c := &s.Status.Conditions[i]; {
		case c.Type == v1alpha1.TypeActive:
			g.Orphaned = c.Reason == v1alpha1.ReasonOrphaned
		case c.Type == v1alpha1.TypeReady && g.ActivatedAt == nil:
			g.LastReason = gate.Reason(c.Reason)
			if !g.StartsAt.IsZero() {
				g.AwaitedStart = gate.ParseAwaitedStart(c.Message)
			}
		}
	}
	g.ChargedTo = LastChargeRunHour(s)
	g.WallActivatedAt = ActiveSince(s)
	return g
}

// date returns a time of the spec in whole seconds, or zero.
func date(t *metav1.Time) time.Time {
	if t == nil {
		return time.Time{}
	}
	return t.UTC().Truncate(time.Second)
}

// GateTarget converts a target reference to the type of package gate. Nil stays nil.
func GateTarget(r *v1alpha1.TargetReference) *gate.Target {
	if r == nil {
		return nil
	}
	return &gate.Target{APIVersion: r.APIVersion, Kind: r.Kind, Namespace: r.Namespace, Name: r.Name}
}

// AllowedNamespaces returns the namespaces that may subscribe to an Offering, or nil
// if all may. An empty annotation allows none.
func AllowedNamespaces(o *v1alpha1.Offering) []string {
	list, ok := o.Annotations[v1alpha1.AnnotationAllowedNamespaces]
	if !ok {
		return nil
	}
	names := strings.Split(list, ",")
	for i := range names {
		names[i] = strings.TrimSpace(names[i])
	}
	return names
}

// GateTerms extracts the requirements and the lifecycle policy of an Offering.
func GateTerms(spec v1alpha1.OfferingSpec) gate.Terms {
	var t gate.Terms
	if spec.Compatibility != nil {
		for _, r := range spec.Compatibility.RequiredOfferings {
			t.Requires = append(t.Requires, key(r))
		}
	}
	if spec.Lifecycle != nil {
		policy := gate.Policy(spec.Lifecycle.OnParentDeactivate)
		t.OnParentDeactivate = &policy
		t.ForbidsOverride = spec.Lifecycle.AllowOverride != nil && !*spec.Lifecycle.AllowOverride
	}
	return t
}

// GateOffering converts an Offering to the type of package gate.
func GateOffering(o *v1alpha1.Offering) gate.Read[gate.Offering] {
	text, err := json.Marshal(o.Spec)
	if err != nil {
		return gate.Failed[gate.Offering](fmt.Errorf("cannot encode the spec of offering %s/%s: %w", o.Namespace, o.Name, err))
	}
	return gate.Found(gate.Offering{
		UID:               string(o.UID),
		CreatedAt:         o.CreationTimestamp.Time,
		Ready:             o.Status.Ready == "True",
		AllowedNamespaces: AllowedNamespaces(o),
		Metered:           len(o.Spec.Pricing.ResourcePricing) > 0 || len(UsageMeters(o)) > 0,
		CloudCosts:        o.Spec.Pricing.CloudCosts != nil,
		SpecJSON:          string(text),
		Terms:             GateTerms(o.Spec),
	})
}

// GateRecorded converts the spec of an Offering stored in the database.
func GateRecorded(uid string, stored json.RawMessage) (gate.Recorded, error) {
	var spec v1alpha1.OfferingSpec
	if err := json.Unmarshal(stored, &spec); err != nil {
		return gate.Recorded{}, fmt.Errorf("cannot decode the recorded terms of offering %q: %w", uid, err)
	}
	text, err := json.Marshal(spec)
	if err != nil {
		return gate.Recorded{}, fmt.Errorf("cannot encode the recorded terms of offering %q: %w", uid, err)
	}
	return gate.Recorded{OfferingUID: uid, SpecJSON: string(text), Terms: GateTerms(spec)}, nil
}

func key(r v1alpha1.ObjectReference) ref.Key { return ref.Key{Namespace: r.Namespace, Name: r.Name} }
