package subscription

import (
	"context"
	"encoding/json"

	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

// reconciledGeneration is the last generation that a controller reconciled. The
// conditions written by the charge collector, the Job that computes charges, do not
// count.
func reconciledGeneration(s *v1alpha1.Subscription) int64 {
	var generation int64
	for _, c := range s.Status.Conditions {
		if c.Type == v1alpha1.TypeReady || c.Type == v1alpha1.TypeSynced || c.Type == v1alpha1.TypeDeleting {
			generation = max(generation, c.ObservedGeneration)
		}
	}
	return generation
}

// noteMissedEdit reports whether an activated Subscription changed while no
// controller was running, and if so saves it for missedEdits.
func (c *specChecker) noteMissedEdit(s *v1alpha1.Subscription) bool {
	last := reconciledGeneration(s)
	missed := s.Status.ActivatedAt != nil && last > 0 && last < s.Generation
	if missed {
		c.missed.Store(s.UID, s)
	}
	return missed
}

// missedEdits compares a saved Subscription with the spec that the database holds
// for its last reconciled generation. The newest row would not do: the charge
// collector may have recorded the edit already.
func (c *specChecker) missedEdits(ctx context.Context, uid types.UID) []warning.Warning {
	saved, _ := c.missed.Load(uid)
	s, ok := saved.(*v1alpha1.Subscription)
	if !ok {
		return nil
	}
	spec, err := c.mirror.SubscriptionSpecAt(ctx, string(uid), reconciledGeneration(s))
	if err != nil {
		return nil // The mirror requeues all Subscriptions when the database is back.
	}
	c.missed.Delete(uid)
	before := &v1alpha1.Subscription{Status: s.Status}
	if spec == nil || json.Unmarshal(spec, &before.Spec) != nil {
		return nil
	}
	return objects.EditWarnings(before, s.Spec)
}
