package cloudcosts

import (
	"context"
	"errors"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/cloudimport"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/billing/store"
)

// The conditions that a run writes.
const (
	// TypeImported is True if the database has the newest version of every month in the bucket.
	TypeImported = "CloudCostsImported"

	// TypeBillable is False while an open month lacks an exchange rate or the namespace tag.
	TypeBillable = "CloudCostsBillable"
)

// The reasons of those conditions.
const (
	ReasonImported         = "Imported"
	ReasonImportFailed     = "ImportFailed"
	ReasonExportRefused    = "ExportRefused"
	ReasonExportIncomplete = "ExportIncomplete"
	ReasonExportMissing    = "ExportMissing"

	ReasonBillable    = "Billable"
	ReasonRateMissing = "ExchangeRateMissing"
	ReasonTagMissing  = "CloudTagMissing"
)

// maxListed is how many months the status lists, as in the CRD, and how many faults a message.
const maxListed = 3

// report writes the status, and an event for each condition that is False.
func (r *run) report(ctx context.Context) error {
	conditions := []metav1.Condition{r.imported()}
	var listings []cloudimport.Listing
	err := (&store.Store{Pool: r.Pool, ClusterID: r.db.ClusterID}).Read(ctx, store.Scope{}, func(snap *store.Snapshot) (err error) {
		listings, err = cloudimport.List(ctx, snap, SourceName(r.CostJob), r.Started)
		return err
	})
	for _, l := range listings {
		conditions = append(conditions, billable(l))
	}
	events := execution.EventWriter{Client: r.Kube, Clock: r.Clock, Log: r.Log, Component: "finops-cloud-costs", Timeout: r.Settings.Kubernetes}
	for _, c := range conditions {
		if c.Status == metav1.ConditionFalse {
			r.Log.Info(c.Message, "reason", c.Reason)
			events.Emit(ctx, execution.CostJobReference(r.CostJob), execution.Warning(c.Reason, c.Message))
		}
	}
	return errors.Join(err, execution.UpdateStatus(ctx, r.Kube, r.CostJob, r.Settings.StatusUpdate, func(j *v1alpha1.CostJob) {
		j.Report(conditions...)
		for _, l := range listings {
			j.Status.CloudCosts = newest(l)
		}
	}))
}

func (r *run) imported() metav1.Condition {
	switch {
	case len(r.failures) > 0:
		texts := make([]string, len(r.failures))
		for i, err := range r.failures {
			texts[i] = err.Error()
		}
		return falseCondition(TypeImported, ReasonImportFailed, texts, "")
	case len(r.refused) > 0:
		return falseCondition(TypeImported, ReasonExportRefused, r.refused, "")
	case len(r.incomplete) > 0:
		return falseCondition(TypeImported, ReasonExportIncomplete, r.incomplete, "; the next run checks again")
	case !r.found:
		return falseCondition(TypeImported, ReasonExportMissing, []string{r.folder.url + " has no bill"}, ": check spec.cloudCosts.s3.prefix, or wait for the first export")
	}
	return metav1.Condition{Type: TypeImported, Status: metav1.ConditionTrue, Reason: ReasonImported, Message: "the newest version of every month is imported"}
}

func billable(l cloudimport.Listing) metav1.Condition {
	if missing := l.MissingRates(); len(missing) > 0 {
		return falseCondition(TypeBillable, ReasonRateMissing, missing, ": add one to spec.cloudCosts.exchangeRates")
	}
	if missing := l.MissingTags(); len(missing) > 0 {
		return falseCondition(TypeBillable, ReasonTagMissing, missing, ": correct spec.cloudCosts.namespaceTag, or make the cloud export that tag")
	}
	return metav1.Condition{Type: TypeBillable, Status: metav1.ConditionTrue, Reason: ReasonBillable, Message: "no open month lacks an exchange rate or the namespace tag"}
}

// falseCondition names the last faults, which are those of the newest months.
func falseCondition(kind, reason string, faults []string, remedy string) metav1.Condition {
	const maxFault = 1000
	omitted := max(len(faults)-maxListed, 0)
	var lines []string
	if omitted > 0 {
		lines = append(lines, fmt.Sprintf("%d earlier faults, and:", omitted))
	}
	for _, fault := range faults[omitted:] {
		lines = append(lines, fmt.Sprintf("%.*s", maxFault, fault))
	}
	return metav1.Condition{Type: kind, Status: metav1.ConditionFalse, Reason: reason, Message: strings.Join(lines, "\n") + remedy}
}

func newest(l cloudimport.Listing) (all []v1alpha1.CloudDelivery) {
	for i := len(l.Deliveries) - 1; i >= 0 && len(all) < maxListed; i-- {
		m := &l.Deliveries[i]
		total := map[string]string{}
		for currency, amount := range m.Total {
			total[currency] = amount.String()
		}
		all = append(all, v1alpha1.CloudDelivery{Period: m.Month.String(), Rows: m.Rows, Total: total, DeliveredAt: metav1.NewTime(m.DeliveredAt).Rfc3339Copy()})
	}
	return all
}
