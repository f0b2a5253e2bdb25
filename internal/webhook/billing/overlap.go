package billing

import (
	"context"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/objects/index"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

// These limits keep the search for overlaps from delaying a request. kubectl finops unbilled
// reports the overlaps that it misses.
const (
	overlapTimeout       = 500 * time.Millisecond
	maxOverlapSources    = 20
	maxOverlapCandidates = 200
)

// warnSources adds a warning to an admitted Subscription for each new usage source whose
// workloads another Subscription, of any family, already pays for, and one if the sources miss
// the cloud costs of its Offering. A failed read adds none.
func warnSources(cache client.Reader, next admission.Handler) admission.Handler {
	return admission.HandlerFunc(func(ctx context.Context, req admission.Request) admission.Response {
		response := next.Handle(ctx, req)
		if !response.Allowed || req.Resource.Resource != "subscriptions" || req.SubResource != "" {
			return response
		}
		ctx, cancel := context.WithTimeout(ctx, overlapTimeout)
		defer cancel()
		found := inspect(req, func(before, after *v1alpha1.Subscription) []warning.Warning {
			o := &v1alpha1.Offering{}
			_ = cache.Get(ctx, client.ObjectKey{Namespace: after.Spec.OfferingRef.Namespace, Name: after.Spec.OfferingRef.Name}, o) // A missing one has no cloud costs.
			return append(overlaps(ctx, cache, before, after), objects.CloudCostWarnings(after, o)...)
		})
		for _, w := range warning.Limit(found) {
			response.Warnings = append(response.Warnings, w.String())
		}
		return response
	})
}

func overlaps(ctx context.Context, cache client.Reader, before, s *v1alpha1.Subscription) []warning.Warning {
	known := map[v1alpha1.ObjectReference][]string{}
	meters := func(r v1alpha1.ObjectReference) []string {
		if _, ok := known[r]; !ok {
			o := &v1alpha1.Offering{}
			_ = cache.Get(ctx, client.ObjectKey{Namespace: r.Namespace, Name: r.Name}, o) // A missing one has no meters.
			known[r] = objects.UsageMeters(o)
		}
		return known[r]
	}
	var found []warning.Warning
	for i, u := range s.Spec.UsageSources[:min(len(s.Spec.UsageSources), maxOverlapSources)] {
		if u.Namespace == "" || slices.Contains(before.Spec.UsageSources, u) || len(meters(s.Spec.OfferingRef)) == 0 {
			continue
		}
		var others v1alpha1.SubscriptionList
		if cache.List(ctx, &others, client.MatchingFields{index.SubscriptionsBySourceNamespace: u.Namespace},
			client.Limit(maxOverlapCandidates), client.UnsafeDisableDeepCopy) != nil {
			break
		}
		overlapping := func(o v1alpha1.UsageSource) bool { return warning.Source(u).Overlaps(warning.Source(o)) }
		for n := range others.Items {
			other := &others.Items[n]
			if member(other).Key == member(s).Key || objects.Consecutive(s, other) || !slices.ContainsFunc(other.Spec.UsageSources, overlapping) {
				continue
			}
			shared := slices.DeleteFunc(slices.Clone(meters(s.Spec.OfferingRef)), func(m string) bool { return !slices.Contains(meters(other.Spec.OfferingRef), m) })
			if len(shared) > 0 {
				found = append(found, warning.AlreadyBilled(i, s.Namespace, member(other).Key, shared))
				break
			}
		}
	}
	return found
}
