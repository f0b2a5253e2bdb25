package objects

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

func TestValidateAppliesFrom(t *testing.T) {
	for value, valid := range map[string]bool{"2027-01": true, "2027-01/2": true, "": false, "2027-13": false, "2027-01-01": false, "January": false} {
		a := &v1alpha1.BillingAccount{}
		a.Annotations = map[string]string{v1alpha1.AnnotationAppliesFrom: value}
		if err := ValidateAccount(a); (err == nil) != valid {
			t.Errorf("%q: got %v", value, err)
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
