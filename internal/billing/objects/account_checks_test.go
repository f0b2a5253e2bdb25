package objects

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

func TestCheckDrawnCredits(t *testing.T) {
	balances := []v1alpha1.CreditBalance{{ID: "unused", Currency: "EUR", Drawn: "0.00"}, {ID: "starter", Currency: "EUR", Drawn: "60.50"}}
	for want, credit := range map[string]v1alpha1.Credit{
		"<nil>":                              {ID: "starter", Amount: "60.5", Currency: "EUR"},
		"spec.credits[0].amount is too low":  {ID: "starter", Amount: "60.499999", Currency: "EUR"},
		"spec.credits[0].currency cannot be": {ID: "starter", Amount: "100", Currency: "USD"},
		"credit starter cannot be removed":   {ID: "renamed", Amount: "100", Currency: "EUR"},
	} {
		if got := fmt.Sprint(CheckDrawnCredits([]v1alpha1.Credit{credit}, balances)); !strings.Contains(got, want) {
			t.Errorf("%+v: got %s, want %s", credit, got, want)
		}
	}
}

// 2^63 micros are 9.22 trillion.
func TestValidateAccountRejectsOverflow(t *testing.T) {
	for count, want := range map[int]string{9: "<nil>", 10: "spec.credits[9].amount"} {
		a := &v1alpha1.BillingAccount{}
		a.Spec.Credits = slices.Repeat([]v1alpha1.Credit{{Amount: "999999999999", Currency: "EUR"}}, count)
		if got := fmt.Sprint(ValidateAccount(a)); !strings.HasPrefix(got, want) {
			t.Errorf("%d credits: got %s, want %s", count, got, want)
		}
	}
}
