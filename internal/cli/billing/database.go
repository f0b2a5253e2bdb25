package billing

import (
	"context"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/config"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// settings reads the variables that "provider-finops verify" reads.
func (o *options) settings() (audit.Settings, error) {
	if !o.database {
		return audit.Settings{}, bill.Invalidf("this command reads PostgreSQL: add --database and set POSTGRES_CONNECTION_STRING, " +
			"such as postgres://finops@localhost:5432/finops")
	}
	s, err := audit.FromEnvironment(config.Trimmed(o.Getenv))
	if err != nil {
		return audit.Settings{}, &bill.InputError{Err: err}
	}
	s.Database.Application = "kubectl-finops"
	s.Database.Owner.ClusterID = s.ClusterID
	return s, nil
}

// store connects on first use and checks the schema. Run closes the connection.
func (o *options) store(ctx context.Context) (*store.Store, error) {
	if o.opened != nil {
		return o.opened, nil
	}
	s, err := o.settings()
	if err != nil {
		return nil, err
	}
	db, unused, err := store.Open(ctx, &s.Database, s.Aggregation)
	use := postgres.Location{Schema: s.Database.Schema, ClusterID: s.Database.Owner.ClusterID}
	for _, other := range unused {
		o.warnf("using %s; this cluster also has rows under %s, which may charge the same hours: invoice each hour from only one", use, other)
	}
	if err != nil {
		return nil, err
	}
	s.ClusterID = use.ClusterID
	s.OtherLedgers = unused
	o.opened = db
	o.located = s
	return db, nil
}

// read calls read with a read-only snapshot in the scope of -n and -A.
func (o *options) read(ctx context.Context, read func(*store.Snapshot) error) error {
	db, err := o.store(ctx)
	if err != nil {
		return err
	}
	return db.Read(ctx, o.scope(), read)
}

func (o *options) disconnect(ctx context.Context) {
	o.stopProgress()
	if o.opened != nil {
		postgres.Close(ctx, o.opened.Pool)
	}
	if o.hubPool != nil {
		postgres.Close(ctx, o.hubPool)
	}
}
