package billing

import (
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// Two price corrections (re-ratings) cancel out: r1 books -0.25 and r2 books 0.25.
// Reversing only r1 would bill 0.25 more than the prices of either file.
func TestReverseWarnsOfLaterRerating(t *testing.T) {
	db := billingtest.Released(t)
	enterPriceDirectory(t)
	warnings := func(command string) string { return runPlugin(t, db.DSN, shellWords(command)...).wantCode(t, 0).stderr }
	warnings(creditJanuary + "--meter subscription")
	warnings(rerateJanuary)
	warnings(rerateJanuary + "--id r2 -f original.yaml --clock-offset 1h")

	const undo = "adjust --reason Mistake --clock-offset 2h "
	wantText(t, "re-rating r2 was computed on top of r1", warnings(undo+"--id undo --reverse r1 --dry-run"))
	for _, id := range []string{"c1", "r2", "r1"} {
		wantEqual(t, "", warnings(undo+"--id undo-"+id+" --reverse "+id))
	}
	wantText(t, "r1 was reversed by undo-r1", warnings(rerateJanuary))
	wantText(t, "final hours in 2026-01; check --period", warnings(rerateJanuary+"--id r3 --period 2026-01"))
}
