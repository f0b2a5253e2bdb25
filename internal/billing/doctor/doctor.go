// Package doctor checks an installation for faults that stop or distort billing. It
// changes nothing.
package doctor

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5/pgconn"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/inspect"
	"github.com/provider-finops/provider-finops/internal/billing/store"
)

// Status is the outcome of a check.
type Status string

// The outcomes.
const (
	OK      Status = "ok"
	Warn    Status = "warn"
	Fail    Status = "fail"
	Skipped Status = "skipped"
)

// A Check is the result of one check.
type Check struct {
	Name    string  `json:"name"`
	Status  Status  `json:"status"`
	Message string  `json:"message"`
	Remedy  *string `json:"remedy"`
}

// An Installation is what Run checks. A failure to connect is reported as a Check.
type Installation struct {
	Cluster    client.Client
	ClusterErr error
	Store      *store.Store // Nil without a database.
	StoreErr   error

	Scope       store.Scope // Limits the checks of Subscription objects.
	Now         time.Time   // Includes ClockOffset.
	ClockOffset time.Duration
	Grace       time.Duration // As in audit.CompletenessQuery.

	// RequestReport, if set, requests a small report from the billing API.
	RequestReport func(context.Context) error
}

type checker struct {
	Installation

	// Reads that several checks share.
	subscriptions func() ([]v1alpha1.Subscription, error)
	findings      func() ([]audit.Finding, error)
	leaks         func() (leakSummaries, error)
}

// Run runs all checks, and calls starting with the name of each.
func Run(ctx context.Context, in Installation, starting func(name string)) []Check {
	c := &checker{Installation: in}
	c.subscriptions = sync.OnceValues(func() ([]v1alpha1.Subscription, error) { return inspect.Subscriptions(ctx, in.Cluster, in.Scope) })
	c.findings = sync.OnceValues(func() ([]audit.Finding, error) { return c.readFindings(ctx) })
	c.leaks = sync.OnceValues(func() (leakSummaries, error) { return c.readLeaks(ctx) })
	steps := []struct {
		name, needs string
		run         func(context.Context) Check
	}{
		{"crds", "", c.crds},
		{"webhooks", "crds", c.webhooks},
		{"pricebook", "crds", c.priceBook},
		{"costjobs", "crds", c.costJobs},
		{"custommeters", "crds", c.customMeters},
		{"api", "crds", c.apiService},
		{"schema", "", c.schema},
		{"missing-hours", "schema", c.missingHours},
		{"charge-lag", "schema", c.chargeLag},
		{"parked", "crds", c.parked},
		{"stuck-deletions", "crds", c.stuckDeletions},
		{"unclaimed-usage", "schema", c.unclaimedUsage},
		{"close", "schema", c.lastMonth},
		{"double-billing", "schema", c.doubleBilling},
		{"cannot-bill", "crds", c.cannotBill},
		{"isolation", "crds", c.isolation},
		{"selectors", "crds", c.selectors},
		{"currencies", "crds", c.currencies},
		{"sharedcosts", "crds", c.sharedCosts},
		{"shared-contracts", "schema", c.sharedContracts},
		{"false-resets", "schema", c.falseResets},
		{"held-usage", "schema", c.heldUsage},
	}
	checks := make([]Check, len(steps))
	passed := map[string]bool{"": true}
	for i, step := range steps {
		checks[i] = newCheck(Skipped, "", "needs the %s check to pass", step.needs)
		if passed[step.needs] {
			starting(step.name)
			checks[i] = step.run(ctx)
		}
		checks[i].Name = step.name
		passed[step.name] = checks[i].Status == OK
	}
	return checks
}

// newCheck returns a Check with its message on one line.
func newCheck(status Status, remedy, format string, args ...any) Check {
	c := Check{Status: status, Message: strings.Join(strings.Fields(fmt.Sprintf(format, args...)), " ")}
	if remedy != "" {
		c.Remedy = &remedy
	}
	return c
}

// unreadable reports a failed read. Missing permissions are no fault of the installation.
func unreadable(err error) Check {
	if pg, ok := errors.AsType[*pgconn.PgError](err); apierrors.IsForbidden(err) || ok && pg.Code == pgerrcode.InsufficientPrivilege {
		return newCheck(Skipped, "Run the check as a user with this permission.", "%v", err)
	}
	if apierrors.IsUnauthorized(err) {
		return newCheck(Fail, "The kubeconfig's credentials may have expired. Log in again, or select another --context.", "%v", err)
	}
	return newCheck(Fail, "Check the connection settings, and that the plugin and the provider have the same version.", "%v", err)
}

// abridge joins the first few items and counts the rest.
func abridge(items []string) string {
	const shown = 3
	if len(items) > shown {
		return fmt.Sprintf("%s; and %d more", strings.Join(items[:shown], "; "), len(items)-shown)
	}
	return strings.Join(items, "; ")
}
