// Package warnings reports likely mistakes in a valid spec as a condition and as
// events. Package internal/core/billing/warning finds them.
package warnings

import (
	"errors"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

// SetCondition lists the warnings in the SpecWarning condition, one per line, or
// removes the condition if there are none. It returns those that were not listed
// before, so that neither a resync nor a restart repeats an event.
func SetCondition(conditions *[]metav1.Condition, generation int64, found []warning.Warning) (added []warning.Warning) {
	var previous string
	if c := meta.FindStatusCondition(*conditions, v1alpha1.TypeSpecWarning); c != nil {
		previous = c.Message
		if len(found) == 0 {
			meta.RemoveStatusCondition(conditions, v1alpha1.TypeSpecWarning)
		}
	}
	if len(found) == 0 {
		return nil
	}
	found = warning.Limit(found)
	lines := make([]string, len(found))
	for i, w := range found {
		lines[i] = w.String()
		if !strings.Contains(previous, lines[i]) {
			added = append(added, w)
		}
	}
	meta.SetStatusCondition(conditions, metav1.Condition{
		Type: v1alpha1.TypeSpecWarning, Status: metav1.ConditionTrue, ObservedGeneration: generation,
		Reason: string(found[0].Reason), Message: strings.Join(lines, "\n"),
	})
	return added
}

// Record emits a Warning event for each warning.
func Record(r event.Recorder, o runtime.Object, found []warning.Warning) {
	for _, w := range found {
		r.Event(o, event.Warning(event.Reason(w.Reason), errors.New(w.Message)))
	}
}
