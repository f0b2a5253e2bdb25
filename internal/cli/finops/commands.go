package finops

import (
	"github.com/spf13/cobra"
)

func commands(o *options) []*cobra.Command {
	return []*cobra.Command{
		// Reports.
		newBillCommand(o),
		newDiffCommand(o),

		// Prices.
		newWhatIfCommand(o),

		// Month end.

		// Export.

		// Cluster.
	}
}
