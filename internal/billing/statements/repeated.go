package statements

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
)

// Warnings that other clusters of the database apply the same contract, or were not checked.
const (
	ReasonContractInSeveralClusters = "ContractInSeveralClusters"
	ReasonClustersNotChecked        = "ClustersNotChecked"
)

// checkOtherClusters warns of each commitment that another cluster also applies in the month. The
// data of another cluster must not prevent the close, so it is read in a savepoint.
func (d *draft) checkOtherClusters(ctx context.Context, snap *store.Snapshot) {
	var found []contract.Repetition
	err := pgx.BeginFunc(ctx, snap.Tx, func(savepoint pgx.Tx) (err error) {
		nested := *snap
		nested.Tx = savepoint
		found, err = nested.Repetitions(ctx, contract.Months{From: d.Month, Until: d.Month})
		return err
	})
	if err != nil {
		d.warnings = append(d.warnings, bill.Blocker{
			Reason: ReasonClustersNotChecked, Subject: d.Month.String(),
			Message: fmt.Sprintf("The accounts of other clusters were not compared with these: %v. Run doctor --database.", err),
		})
		return
	}
	for _, r := range found {
		d.warnings = append(d.warnings, bill.Blocker{
			Reason: ReasonContractInSeveralClusters, Subject: r.Account,
			Message: fmt.Sprintf("%s. If it was agreed once, divide it among them, and correct this month with adjust.", r),
		})
	}
}
