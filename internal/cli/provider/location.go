package provider

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/go-logr/logr"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// locateTimeout limits how long an unresponsive database delays the start of a mode.
const locateTimeout = 3 * time.Second

// locate sets the schema and cluster ID of cfg to those under which the cluster's
// rows are stored. They can differ from the configured ones, because earlier
// releases did not trim white space from variables. If the lookup fails,
// postgres.Prepare repeats it and the error appears in the status of objects.
func locate(ctx context.Context, log logr.Logger, cfg postgres.Config) postgres.Config {
	ctx, cancel := context.WithTimeout(ctx, locateTimeout)
	defer cancel()
	use, unused, err := postgres.Locate(ctx, cfg)
	if err != nil {
		cfg.CheckLocation = true
		return cfg
	}
	for _, other := range unused {
		log.Info(duplicateWarning(use, other))
	}
	cfg.Schema = use.Schema
	cfg.Owner.ClusterID = use.ClusterID
	return cfg
}

// locateAudit is locate for verify and explain, which cannot continue without the database.
func locateAudit(ctx context.Context, s *audit.Settings, stderr io.Writer) error {
	cfg := s.Database
	cfg.Owner.ClusterID = s.ClusterID
	use, unused, err := postgres.Locate(ctx, cfg)
	if err != nil {
		return err
	}
	for _, other := range unused {
		fmt.Fprintln(stderr, "provider-finops:", duplicateWarning(use, other))
	}
	s.Database.Schema = use.Schema
	s.ClusterID = use.ClusterID
	s.OtherLedgers = unused
	return nil
}

func duplicateWarning(use, other postgres.Location) string {
	return fmt.Sprintf("using %s; this cluster also has rows under %s, which may charge the same hours: invoice each hour from only one", use, other)
}
