package audit

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// An ExplainRequest selects the charges to explain.
type ExplainRequest struct {
	Subscription string // NAMESPACE/NAME or a UID.
	Period       Period
	Source       meter.Name // Empty for all. A custom meter covers its classes.
}

// Explain prints a breakdown of charges. For a month or day it lists the hourly
// amounts. For an hour it shows how each row was computed, down to the allocations,
// series or declarations.
func Explain(ctx context.Context, s Settings, q ExplainRequest, out io.Writer) error {
	pool, err := open(ctx, s)
	if err != nil {
		return err
	}
	defer pool.Close()

	x, err := BuildExplanation(ctx, pool, postgres.Scope{ClusterID: s.ClusterID, Aggregation: s.Aggregation}, q)
	if err != nil {
		return err
	}
	p := &printer{out: out}
	p.explanation(x, q)
	return p.err
}

// find looks up a Subscription by name or UID, including deleted ones. If the name was
// reused, it returns the most recently recorded one and then the others.
func find(ctx context.Context, db postgres.DB, clusterID, text string) (postgres.NamedSubscription, []postgres.NamedSubscription, error) {
	namespace, name, named := strings.Cut(text, "/")
	uid := ""
	if !named {
		namespace = ""
		uid = text
	}
	uid, err := postgres.OriginalUID(ctx, db, clusterID, uid)
	if err != nil {
		return postgres.NamedSubscription{}, nil, err
	}
	found, err := postgres.NamedSubscriptions(ctx, db, clusterID, namespace, name, uid)
	if err != nil {
		return postgres.NamedSubscription{}, nil, err
	}
	if len(found) == 0 {
		return postgres.NamedSubscription{}, nil, fmt.Errorf("cannot find subscription %q in cluster %q: expected a recorded NAMESPACE/NAME or UID", text, clusterID)
	}
	slices.SortFunc(found, func(a, b postgres.NamedSubscription) int { return cmp.Compare(b.ID, a.ID) })
	return found[0], found[1:], nil
}

func chargesOf(ctx context.Context, db postgres.DB, clusterID, uid string, q ExplainRequest) ([]postgres.RecordedCharge, error) {
	var rows []postgres.RecordedCharge
	query := postgres.ChargeQuery{ClusterID: clusterID, UID: uid, Hours: postgres.Hours{First: q.Period.Start, End: q.Period.End}}
	for row, err := range postgres.RecordedCharges(ctx, db, query) {
		if err != nil {
			return nil, err
		}
		if q.Source == "" || q.Source.Covers(row.Source) {
			rows = append(rows, row)
		}
	}
	slices.SortStableFunc(rows, func(a, b postgres.RecordedCharge) int {
		return cmp.Or(a.Window.Compare(b.Window), meter.Compare(a.Source, b.Source))
	})
	return rows, nil
}
