// Package preview prices the past from Prometheus and manifests, without a database or an
// installation. It keeps running sums and connects the packages of the installed product:
// measure reads the hours, offer, sets, gate and timeline decide who pays, charge prices, month
// settles, and statements builds the drafts.
//
// The manifests count as applied at the start of the period.
package preview

import (
	"context"
	"fmt"
	"math/big"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/internal/billing/measure"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/cloudbill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// A Request describes a preview.
type Request struct {
	Manifests Manifests // With a PriceBook.

	// Unused names the meters that are known to have no usage in the period, and are not measured.
	Unused []string

	// Namespaces are those of the cluster, if it was read. The manifests add to their labels.
	Namespaces []metav1.PartialObjectMetadata

	CloudBills map[bill.Month][]cloudbill.Delivery

	Period bill.Period // Whole hours that have ended.
	Now    time.Time
	By     []bill.Key
	Only   []string // The namespaces whose Subscriptions are shown. Empty means all.
	Name   string   // Of the cluster.

	Source   measure.Source
	Timeout  time.Duration       // Per query.
	Progress func(done, all int) // In hours. It may be nil.
}

// A Result is a bill and the draft statements of its months.
type Result struct {
	Bill       report.GroupedBill
	Statements []statement.Statement

	PriceBook     string // NAMESPACE/NAME.
	ExamplePrices bool

	// Warnings say what could not be seen or priced.
	Warnings []string

	// Manifests are those of the request and, if it has no Subscription or set, the Offering and
	// the set by which every namespace pays for every priced meter.
	Manifests Manifests
}

// A run is the state of one preview.
type run struct {
	Request

	catalog  catalog
	payers   payers
	ledger   ledger
	leaks    map[leakKey]*leak
	warnings []string

	sharedCosts []contract.SharedCost
	pooled      map[namespaceMonth]*big.Rat // The cost of unbilled usage, in micros.
}

// Run computes a preview. It returns a *bill.InputError if the manifests contradict each other.
func Run(ctx context.Context, q Request) (Result, error) {
	r := &run{Request: q, ledger: newLedger(q.By), leaks: map[leakKey]*leak{}, pooled: map[namespaceMonth]*big.Rat{}}
	if ignored := q.Manifests.Ignored; len(ignored) > 0 {
		r.warnf("these objects do not affect a preview: %s", abridge(ignored))
	}
	if err := r.readCatalog(); err != nil {
		return Result{}, err
	}
	if err := r.readSharedCosts(); err != nil {
		return Result{}, err
	}
	if err := r.subscribe(); err != nil {
		return Result{}, err
	}
	if err := r.chargeUsage(ctx); err != nil {
		return Result{}, err
	}
	if err := r.chargeFixed(ctx); err != nil {
		return Result{}, err
	}
	r.warnOfRates()
	r.warnOfPayers()
	r.warnOfLeaks()
	return r.settle(ctx)
}

// shows reports whether a namespace is selected.
func (r *run) shows(namespace string) bool {
	return len(r.Only) == 0 || slices.Contains(r.Only, namespace)
}

func (r *run) warnf(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(r.warnings, text) {
		r.warnings = append(r.warnings, text)
	}
}

// abridge lists the first few names in alphabetical order.
func abridge(names []string) string {
	const shown = 5
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	if len(names) > shown {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:shown], ", "), len(names)-shown)
	}
	return strings.Join(names, ", ")
}

// remarks collect the subjects of each message, so that it appears once.
type remarks map[string][]string

func (all remarks) add(subject, message string) { all[message] = append(all[message], subject) }

// warnOf adds a warning for each message. kind names the subjects, in the singular.
func (r *run) warnOf(kind string, all remarks) {
	var warnings []string
	for message, subjects := range all {
		plural := ""
		if len(subjects) > 1 {
			plural = "s"
		}
		warnings = append(warnings, kind+plural+" "+abridge(subjects)+": "+message)
	}
	slices.Sort(warnings)
	r.warnings = append(r.warnings, warnings...)
}
