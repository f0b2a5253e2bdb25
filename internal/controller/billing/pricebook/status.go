package pricebook

import (
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/controller/billing/warnings"
	"github.com/provider-finops/provider-finops/internal/core/billing/election"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

const (
	messageActive       = "this PriceBook is the active one: it prices OpenCost, Offerings, and usage collected by CostJobs in this namespace or in namespaces without a PriceBook"
	messageRestartDue   = "this PriceBook is the active one; an OpenCost restart to load its prices is pending"
	messageUnready      = "this PriceBook is the active one; its rates are invalid, so OpenCost keeps the previous prices"
	messageNotRendered  = "valuationMode percent is not rendered"
	messageOwnNamespace = "; CostJobs in this namespace still use a PriceBook from this namespace"
	messageTakesOver    = "this PriceBook is about to become the active one"
	messageValid        = "the rates are valid"
)

// validate sets the Ready condition and reports whether the rates are valid. It
// requeues the PriceBook for its next scheduled change.
func (e *external) validate(ctx context.Context, b *v1alpha1.PriceBook) bool {
	b.Status.ObservedGeneration = b.Generation
	book := objects.PriceBook(b)
	found := append(warning.Rates(book), warning.Schedule(book, e.now)...)
	if book.HasCustomRates() {
		if catalog, _, err := e.settings.Meters.Catalog(ctx, e.cache); err == nil {
			found = append(found, warning.CustomRates(book, catalog, e.now)...)
		}
	}
	warnings.Record(e.record, b, warnings.SetCondition(&b.Status.Conditions, b.Generation, found))
	if next, scheduled := book.NextChange(e.now); scheduled {
		e.requeue.Within(b, next.Sub(e.now))
	}
	note, err := book.Validate()
	if err != nil {
		if !meta.IsStatusConditionFalse(b.Status.Conditions, v1alpha1.TypeReady) {
			e.record.Event(b, parseFailed(err))
		}
		b.Report(v1alpha1.NotReady(v1alpha1.ReasonPricebookParseFailed, err.Error()))

		return false
	}
	if note == "" {
		note = messageValid
	}
	b.Report(v1alpha1.Ready(v1alpha1.ReasonValidationSucceeded, note))

	return true
}

// hasCurrencyRates reports whether the rates are currency amounts. Percent weights are
// not pushed to OpenCost.
func hasCurrencyRates(b *v1alpha1.PriceBook) bool {
	return b.Spec.ValuationMode == pricing.Currency
}

// reportActive refreshes the Active condition from the election. Promotions,
// demotions and price changes are left to Update.
func (e *external) reportActive(b *v1alpha1.PriceBook) {
	o := e.next.electionResult
	switch active := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.TypeActive); {
	case o.won(b) && b.Status.Active && e.next.pricing.upToDate():
		reportWinner(b, e.next)
	case o.won(b), b.Status.Active, takesOver(b):
		return // Update sets the condition.
	case active == nil, active.Message != o.messageDemoted(b):
		// The PriceBook lost its first election, or the winner or the reason changed.
		b.Status.ActivePricing = nil
		b.Report(v1alpha1.Demoted(o.messageDemoted(b)))
		if c := o.candidates[b.UID]; c.Annotation == election.ActiveAnnotationValue && !c.Excluded && o.annotated > 1 {
			e.record.Event(b, severalAnnotated(o.annotated, key(o.winner)))
		}
	}
}

// reportWinner sets the Active condition and status.activePricing of the active
// PriceBook. While a restart is pending, activePricing keeps the prices that
// OpenCost still uses.
func reportWinner(b *v1alpha1.PriceBook, p plan) {
	switch {
	case !hasCurrencyRates(b):
		b.Status.ActivePricing = nil
		b.Report(v1alpha1.Activated(messageNotRendered))
	case !p.ready:
		b.Status.ActivePricing = nil
		b.Report(v1alpha1.Activated(messageUnready))
	case !p.pricing.upToDate():
		b.Report(v1alpha1.Activated(messageRestartDue))
	default:
		b.Status.ActivePricing = p.pricing.document
		b.Report(v1alpha1.Activated(messageActive))
	}
}

// messagePromoted returns the Active message to use until the prices are pushed.
func messagePromoted(b *v1alpha1.PriceBook) string {
	if !hasCurrencyRates(b) {
		return messageNotRendered
	}

	return messageActive
}

// messageDemoted names the winner and explains why b lost. It also notes when b
// may still price usage: collectors prefer a PriceBook in their own namespace.
func (o electionResult) messageDemoted(b *v1alpha1.PriceBook) string {
	loser := o.candidates[b.UID]
	message := "no PriceBook is the active one: " + election.Explain(election.PriceBook{}, loser)
	if o.winner != nil {
		message = fmt.Sprintf("PriceBook %s is the active one: %s", key(o.winner), election.Explain(o.candidates[o.winner.UID], loser))
	}
	if superseded := o.winner != nil && o.winner.Namespace == b.Namespace && hasCurrencyRates(o.winner); hasCurrencyRates(b) && !superseded {
		message += messageOwnNamespace
	}
	var ignored strings.Builder
	for _, w := range warning.ActiveMarker(v1alpha1.AnnotationActive, b.Annotations, b.Labels) {
		ignored.WriteString("; " + w.Message)
	}

	return message + ignored.String()
}

// takesOver reports whether b is marked as about to become active. The marker is the
// reason of the Active condition, because older controllers overwrite that when they
// promote or demote b. They write and read only messageTakesOver, and may run during an
// upgrade, so the message also counts and must not be reworded.
func takesOver(b *v1alpha1.PriceBook) bool {
	active := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.TypeActive)

	return active != nil && active.Status == metav1.ConditionFalse &&
		(active.Reason == v1alpha1.ReasonPromoting || active.Message == messageTakesOver)
}
