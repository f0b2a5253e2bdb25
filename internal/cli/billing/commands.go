package billing

import (
	"github.com/spf13/cobra"
)

func commands(o *options) []*cobra.Command {
	return []*cobra.Command{
		// Reports.
		newPreviewCommand(o),
		newBillCommand(o),
		newDiffCommand(o),
		newUnbilledCommand(o),
		newMarginCommand(o),
		newUICommand(o),

		// Prices.
		newExplainCommand(o),
		newWhatIfCommand(o),
		newMeterCommand(o),
		newChangePlanCommand(o),

		// Month end.
		newCloudCostsCommand(o),
		newVerifyCommand(o),
		newAdjustCommand(o),
		newRerateCommand(o),
		newCloseCommand(o),
		newStatementsCommand(o),
		newDeliveriesCommand(o),

		// Export.
		newExportCommand(o),
		newFleetCommand(o),

		// Cluster.
		newTreeCommand(o),
		newImpactCommand(o),
		newDoctorCommand(o),
	}
}
