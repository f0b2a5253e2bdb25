package doctor

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// customMeters finds meters that are not ready, whose last trial got no answer, or whose
// monitoring lacks something.
func (c *checker) customMeters(ctx context.Context) Check {
	var list v1alpha1.CustomMeterList
	if err := c.Cluster.List(ctx, &list); meta.IsNoMatchError(err) {
		return newCheck(Skipped, "To use them, apply or activate their CRD.", "the API server does not serve CustomMeters")
	} else if err != nil {
		return unreadable(err)
	}
	const explained = 3 // The messages are long, so further meters get only their reason.
	var faults, lacks []string
	for _, m := range list.Items {
		if fault := c.meterFault(&m); fault != "" {
			faults = append(faults, m.Name+" ("+fault+")")
		}
		switch lack := monitoringLack(&m); {
		case lack == nil:
		case len(lacks) < explained:
			lacks = append(lacks, m.Name+" ("+lack.Message+")")
		default:
			lacks = append(lacks, m.Name+" ("+lack.Reason+")")
		}
	}
	var problems, remedies []string
	if len(faults) > 0 {
		problems = append(problems, "cannot measure "+abridge(faults))
		remedies = append(remedies, "Run kubectl describe custommeter. Without conditions, check the controller's RBAC rules.")
	}
	if len(lacks) > 0 {
		problems = append(problems, "amounts may be wrong for "+strings.Join(lacks, "; "))
		remedies = append(remedies, "Change the monitoring or the meter as its conditions describe, and check it with kubectl finops meter try.")
	}
	if len(problems) == 0 {
		return newCheck(OK, "", "no CustomMeter has a fault")
	}
	return newCheck(Warn, strings.Join(remedies, " "), "%s", strings.Join(problems, "; "))
}

// meterFault returns why a meter is not measured, or "".
func (c *checker) meterFault(m *v1alpha1.CustomMeter) string {
	switch ready := meta.FindStatusCondition(m.Status.Conditions, v1alpha1.TypeReady); {
	case ready == nil && c.Now.Sub(m.CreationTimestamp.Add(c.ClockOffset)) > reconcileDelay:
		return "not reconciled"
	case ready != nil && ready.Status != metav1.ConditionTrue:
		return ready.Reason
	case m.GetCondition(v1alpha1.TypeMeasuring).Reason == v1alpha1.ReasonPrometheusUnreachable:
		return v1alpha1.ReasonPrometheusUnreachable
	}
	return ""
}

// monitoringLack returns the condition that says what a meter's monitoring lacks, or nil.
func monitoringLack(m *v1alpha1.CustomMeter) *metav1.Condition {
	if c := meta.FindStatusCondition(m.Status.Conditions, v1alpha1.TypeWellMonitored); c != nil && c.Status != metav1.ConditionTrue {
		return c
	}
	if c := meta.FindStatusCondition(m.Status.Conditions, v1alpha1.TypeMeasuring); c != nil && c.Reason == v1alpha1.ReasonHealthQueryEmpty {
		return c
	}
	return nil
}

// A hold is the held hours of a namespace and meter that have one cause.
type hold struct {
	Meter, Namespace, Cause string
	FirstHour               time.Time
	Hours                   int64
	Detail                  string // Of the first hour.
}

// heldUsage finds the usage that can still be corrected before its lowest reading is billed.
func (c *checker) heldUsage(ctx context.Context) Check {
	var holds []hold
	err := c.Store.Read(ctx, store.Scope{}, func(s *store.Snapshot) (err error) {
		holds, err = postgres.All[hold](ctx, s.Tx, postgres.NewQuery("list the held usage", sqlFile("holds"), pgx.StrictNamedArgs{"cluster_id": s.ClusterID}))
		return err
	})
	if err != nil {
		return unreadable(err)
	}
	if len(holds) == 0 {
		return newCheck(OK, "", "no usage of a custom meter is held for a fault")
	}
	texts := make([]string, len(holds))
	for i, h := range holds {
		texts[i] = fmt.Sprintf("meter %s, namespace %q, %d h from %s (%s: %s)", h.Meter, h.Namespace, h.Hours, h.FirstHour.UTC().Format("2006-01-02T15"), h.Cause, h.Detail)
	}
	return newCheck(Warn, "Correct the meter or its exporter; kubectl finops meter try shows what is left out. After EMPTY_CONFIRM_AFTER, the lowest reading is billed.",
		"charges stay provisional for %s", abridge(texts))
}
