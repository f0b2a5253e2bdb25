package billing

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
)

// afterJanuary is a database in which January has ended, unless it fails.
type afterJanuary struct{ err error }

func (a afterJanuary) AccountStanding(context.Context, string) (contract.Standing, time.Time, error) {
	january := bill.MonthNamed("2027-01")
	return contract.Standing{Ended: []bill.Month{january}}, january.End().Add(9 * time.Hour), a.err
}

func TestWarningsOfANewAccount(t *testing.T) {
	account := func(annotations, from string) string {
		return `{"metadata": {"name": "acme", "annotations": {` + annotations + `}}, "spec": {"namespaceSelector": {"matchLabels": {"a": "b"}},
			"minimum": {"amount": "800", "currency": "EUR"` + from + `}}}`
	}
	for name, tc := range map[string]struct {
		object string
		err    error
		want   string // The reason of the warning.
	}{
		"Undated":        {object: account("", ""), want: "MonthKeepsTerms"},
		"DatedEarlier":   {object: account("", `, "from": "2027-01"`)},
		"DatedLater":     {object: account("", `, "from": "2027-02"`)},
		"Annotated":      {object: account(`"finops.stakater.com/applies-from": "2027-01"`, "")},
		"DatabaseIsDown": {object: account("", ""), err: errors.New("password hunter2 is wrong"), want: "EditUnchecked"},
	} {
		t.Run(name, func(t *testing.T) {
			req := request(admissionv1.Create, tc.object)
			req.Resource.Resource = "billingaccounts"
			admit := admission.HandlerFunc(func(context.Context, admission.Request) admission.Response { return admission.Allowed("") })
			got := checkAccountEdits(afterJanuary{err: tc.err}, admit).Handle(t.Context(), req)
			warnings := strings.Join(got.Warnings, "\n")
			reason, _, _ := strings.Cut(warnings, ":")
			if !got.Allowed || reason != tc.want || strings.Contains(warnings, "hunter2") {
				t.Errorf("allowed = %t with the warnings %q, want the reason %q", got.Allowed, warnings, tc.want)
			}
		})
	}
}
