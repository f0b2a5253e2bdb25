package billing

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

// standingTimeout and the other lookups together stay below the webhook's timeout.
const standingTimeout = time.Second

// Accounts reads what the database knows about a BillingAccount, and the billing clock.
type Accounts interface {
	AccountStanding(ctx context.Context, uid string) (contract.Standing, time.Time, error)
}

// checkAccountEdits compares a BillingAccount that next admits with its history. It rejects an edit
// that takes away drawn credit, and warns of one that misses a month that has ended. Without an
// answer from the database it admits the edit, which the controller checks again.
func checkAccountEdits(accounts Accounts, next admission.Handler) admission.Handler {
	return admission.HandlerFunc(func(ctx context.Context, req admission.Request) admission.Response {
		response := next.Handle(ctx, req)
		if accounts == nil || !response.Allowed || req.Resource.Resource != "billingaccounts" {
			return response
		}
		standing, version, err := readEdit(ctx, accounts, req)
		if err != nil {
			return response.WithWarnings(warning.EditUnchecked(v1alpha1.AnnotationAppliesFrom).String())
		}
		if err := standing.CheckCredits(version); err != nil {
			return deny(http.StatusForbidden, denial{v1alpha1.ReasonCreditBelowDrawn, err.Error()})
		}
		month := standing.Misses(version)
		if month.IsZero() {
			return response
		}
		value := contract.NewDecision(month, version.AppliesFrom)
		return response.WithWarnings(warning.MonthKeepsTerms(month.String(), v1alpha1.AnnotationAppliesFrom, value).String())
	})
}

// readEdit returns the account's standing, and the version that the request would add.
func readEdit(ctx context.Context, accounts Accounts, req admission.Request) (standing contract.Standing, next contract.Version, err error) {
	a := &v1alpha1.BillingAccount{}
	if err := json.Unmarshal(req.Object.Raw, a); err != nil {
		return standing, next, err
	}
	ctx, cancel := context.WithTimeout(ctx, standingTimeout)
	defer cancel()
	// The API server has replaced the request's status with the stored one, or none on creation.
	standing, now, err := accounts.AccountStanding(ctx, a.Status.RecordedUID)
	if err != nil {
		return standing, next, err
	}
	stored, err := objects.StoredAccount(a, 0)
	if err != nil {
		return standing, next, err
	}
	stored.UID = a.Status.RecordedUID
	stored.CreatedAt = now // It counts only for an account that is not recorded yet.
	next, err = objects.NextVersion(stored, now)
	return standing, next, err
}
