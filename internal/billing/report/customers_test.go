package report

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

func TestMergeNamesakes(t *testing.T) {
	budget := &bill.BudgetStatus{}
	got := mergeNamesakes([]Customer{{Account: "a", Name: "Old"}, {Account: "a", Name: "New", Budget: budget}, {Account: "b", Name: "B"}, {Account: "b", Name: "B"}})
	if diff := cmp.Diff([]Customer{{Account: "a", Budget: budget}, {Account: "b", Name: "B"}}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
