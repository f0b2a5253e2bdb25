package store

import (
	"context"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// Open connects to the rows of config's cluster and checks the schema. The caller closes
// the Store's pool.
//
// Earlier releases did not trim white space from variables, so the rows may be under
// several spellings of the schema or cluster ID. Open updates config to the spelling in
// use, and returns the others.
func Open(ctx context.Context, config *postgres.Config, aggregation string) (*Store, []postgres.Location, error) {
	use, unused, err := postgres.Locate(ctx, *config)
	if err != nil {
		return nil, nil, err
	}
	config.Schema = use.Schema
	config.Owner.ClusterID = use.ClusterID
	pool, err := postgres.NewPool(ctx, *config)
	if err != nil {
		return nil, unused, err
	}
	store := &Store{Pool: pool, ClusterID: use.ClusterID, Aggregation: aggregation}
	if err := store.Check(ctx, use.Schema); err != nil {
		postgres.Close(ctx, pool)
		return nil, unused, err
	}
	return store, unused, nil
}
