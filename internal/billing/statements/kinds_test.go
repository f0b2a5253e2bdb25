package statements_test

import (
	"regexp"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// A kind without a migration would fail only at the first close that books it.
func TestTheSchemaKnowsEveryKind(t *testing.T) {
	var constraint string
	const sql = "SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'adjustments'::regclass AND conname = 'kind_is_known'"
	if err := billingtest.New(t).Pool.QueryRow(t.Context(), sql).Scan(&constraint); err != nil {
		t.Fatal(err)
	}
	var want, got []bill.Kind
	for _, match := range regexp.MustCompile(`'(\w+)'`).FindAllStringSubmatch(constraint, -1) {
		got = append(got, bill.Kind(match[1]))
	}
	for _, d := range bill.Kinds() {
		if d.Kind != bill.KindCharge {
			want = append(want, d.Kind)
		}
	}
	if diff := cmp.Diff(want, got, cmpopts.SortSlices(func(a, b bill.Kind) bool { return a < b })); diff != "" {
		t.Errorf("-table of kinds, +constraint:\n%s", diff)
	}
}
