package objects

import (
	"fmt"
	"time"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
)

// StoredAccount is [Stored] for a BillingAccount. The stored spec also has the annotation
// applies-from, so that changing it makes a version.
func StoredAccount(a *v1alpha1.BillingAccount, clockOffset time.Duration) (postgres.ClusterObject, error) {
	return Stored(a, struct {
		v1alpha1.BillingAccountSpec

		AppliesFrom string `json:"appliesFrom,omitempty"`
	}{a.Spec, a.Annotations[v1alpha1.AnnotationAppliesFrom]}, clockOffset)
}

// NextVersion returns the version that storing an account at a time would record.
func NextVersion(account postgres.ClusterObject, now time.Time) (contract.Version, error) {
	return store.AccountVersion(postgres.ObjectVersion{ClusterObject: account, ValidFrom: now})
}

func validateAppliesFrom(annotations map[string]string) error {
	value, set := annotations[v1alpha1.AnnotationAppliesFrom]
	if _, valid := contract.ParseAppliesFrom(value); set && !valid {
		return fmt.Errorf("metadata.annotations[%s]: must be a month such as %q, or %q for a further edit", v1alpha1.AnnotationAppliesFrom, "2027-01", "2027-01/2")
	}
	return nil
}
