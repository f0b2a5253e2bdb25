package doctor

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/billing/cloudimport"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/cloudbill"
)

// These are from package cloudcosts, which would add the S3 client to the plugin.
const typeCloudCostsImported, reasonExportRefused = "CloudCostsImported", "ExportRefused"

// cloudBills finds open months whose cloud costs are overdue or cannot be billed.
func (c *checker) cloudBills(ctx context.Context) Check {
	var (
		faults []string
		live   int
	)
	err := c.Store.Read(ctx, store.Scope{}, func(s *store.Snapshot) error {
		sources, err := s.CloudSources(ctx)
		if err != nil {
			return err
		}
		closed, err := s.LastClosed(ctx)
		if err != nil {
			return err
		}
		month := c.previousMonth()
		for _, source := range sources {
			if source.Retired() {
				continue
			}
			live++
			if state := source.State(month, c.Now); month > closed && (state == cloudbill.Missing || state == cloudbill.Incomplete) {
				faults = append(faults, fmt.Sprintf("%s of %s is %s", month, source.Name, strings.ToLower(string(state))))
			}
		}
		listings, err := cloudimport.List(ctx, s, "", c.Now)
		for _, l := range listings {
			faults = append(faults, slices.Concat(l.MissingRates(), l.MissingTags())...)
		}
		return err
	})
	switch {
	case err != nil:
		return unreadable(err)
	case len(faults) > 0:
		return newCheck(Warn, "Run kubectl finops cloud-costs list --database, and check the source's CostJob or import its bill again.", "%s", abridge(faults))
	case live == 0:
		return newCheck(OK, "", "no cloud's bill is imported")
	}
	return newCheck(OK, "", "no cloud's bill is overdue (sources: %d)", live)
}
