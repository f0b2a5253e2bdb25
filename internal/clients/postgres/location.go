package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/jackc/pgx/v5"
)

// DefaultClusterID is used when CLUSTER_ID is not set.
const DefaultClusterID = "default"

// ErrWrongLocation means that a process started while the database was unreachable, so
// it could not call Locate, and assumed the wrong Location. A restart corrects it.
var ErrWrongLocation = errors.New("FINOPS_DB_SCHEMA or CLUSTER_ID differs in surrounding whitespace from the value to use")

// TrimSetting removes surrounding whitespace and byte order marks.
func TrimSetting(value string) string {
	return strings.TrimFunc(value, func(r rune) bool { return unicode.IsSpace(r) || r == '\uFEFF' })
}

// A Location is where the rows of a cluster are stored.
type Location struct {
	Schema    string // Empty for the connection's search path.
	ClusterID string
}

func (l Location) String() string {
	if l.Schema == "" {
		return fmt.Sprintf("cluster ID %q", l.ClusterID)
	}
	return fmt.Sprintf("cluster ID %q in schema %q", l.ClusterID, l.Schema)
}

func (l Location) trimmed() Location {
	return Location{TrimSetting(l.Schema), cmp.Or(TrimSetting(l.ClusterID), DefaultClusterID)}
}

// Locate returns the Location to use for the schema and cluster ID of cfg. It writes
// nothing.
//
// Both values can have stray whitespace, such as a Secret's trailing newline, and are
// normally trimmed. But if rows are already stored under "prod\n", that spelling stays
// in use: starting over under "prod" would charge every hour again. If the cluster has
// rows under several spellings, those not chosen are returned as unused.
func Locate(ctx context.Context, cfg Config) (use Location, unused []Location, err error) {
	configured := Location{cfg.Schema, cfg.Owner.ClusterID}
	cfg.Schema = ""
	pool, err := NewPool(ctx, cfg)
	if err != nil {
		return Location{}, nil, err
	}
	defer Close(ctx, pool)

	err = pgx.BeginTxFunc(ctx, pool, pgx.TxOptions{AccessMode: pgx.ReadOnly}, func(tx pgx.Tx) error {
		var stored []Location
		use, stored, err = storedLocations(ctx, tx, configured)
		if err != nil {
			return err
		}
		if len(stored) == 0 {
			return nil
		}
		use = stored[0]
		if len(stored) == 1 {
			return nil
		}
		candidates, err := readCandidates(ctx, tx, stored)
		if err != nil {
			return err
		}
		use, unused, err = chooseLocation(configured, cfg.Owner.Identity, candidates)
		return err
	})
	if err != nil {
		return Location{}, nil, redacted(fmt.Errorf("cannot look up %s: %w", configured, err), pool.Config().ConnConfig.Password)
	}
	return use, unused, nil
}

func checkLocation(ctx context.Context, cfg Config) error {
	use, _, err := Locate(ctx, cfg)
	if err == nil && use != (Location{cfg.Schema, cfg.Owner.ClusterID}) {
		return fmt.Errorf("%w; the next start uses %s", ErrWrongLocation, use)
	}
	return err
}

// storedLocations finds the locations that equal configured apart from surrounding whitespace.
// stored lists those that have rows, and fresh is the location to use if none has.
func storedLocations(ctx context.Context, tx pgx.Tx, configured Location) (fresh Location, stored []Location, err error) {
	want := configured.trimmed()
	schemas, err := All[struct{ Name string }](ctx, tx, NewQuery("", sqlFile("installed_schemas"), versionTable))
	if err != nil {
		return Location{}, nil, err
	}
	schemas = slices.DeleteFunc(schemas, func(s struct{ Name string }) bool { return TrimSetting(s.Name) != want.Schema })
	fresh = want
	for i, schema := range schemas {
		if i == 0 || schema.Name == configured.Schema {
			fresh.Schema = schema.Name
		}
		if err := setLocalSchema(ctx, tx, schema.Name); err != nil {
			return Location{}, nil, err
		}
		ids, err := clusterIDs(ctx, tx, sqlFile("stored_cluster_ids"))
		if err != nil {
			return Location{}, nil, err
		}
		for _, id := range ids {
			if l := (Location{schema.Name, id}); l.trimmed() == want {
				stored = append(stored, l)
			}
		}
	}
	return fresh, stored, nil
}

// setLocalSchemaSQL keeps the session's search path in a custom setting on its first
// use in a transaction. DEFAULT would lose a path from the connection string.
const setLocalSchemaSQL = `SELECT set_config('search_path', coalesce(quote_ident(nullif($1, '')), own), true)
  FROM set_config('finops.search_path', coalesce(nullif(current_setting('finops.search_path', true), ''), current_setting('search_path')), true) AS own`

// setLocalSchema selects a schema until the transaction ends, or the session's own if it is empty.
func setLocalSchema(ctx context.Context, tx pgx.Tx, schema string) error {
	_, err := tx.Exec(ctx, setLocalSchemaSQL, schema)
	return err
}

// A locationCandidate is a spelling that has rows. Identity is the kube-system
// namespace UID of the cluster that reserved (claimed) the ID.
type locationCandidate struct {
	Where     Location
	Identity  string // Empty if the ID was never claimed.
	WrittenAt time.Time
	UIDs      []string // Of its Subscriptions, sorted.
}

func readCandidates(ctx context.Context, tx pgx.Tx, stored []Location) ([]locationCandidate, error) {
	candidates := make([]locationCandidate, len(stored))
	for i, l := range stored {
		if err := setLocalSchema(ctx, tx, l.Schema); err != nil {
			return nil, err
		}
		rows, err := All[locationCandidate](ctx, tx, NewQuery("", sqlFile("cluster_activity"), l.ClusterID))
		if err != nil {
			return nil, err
		}
		candidates[i] = rows[0]
		candidates[i].Where = l
	}
	return candidates, nil
}

func (c locationCandidate) sameCluster(other locationCandidate) bool {
	if c.Identity != "" && other.Identity != "" {
		return c.Identity == other.Identity
	}
	return c.Where == other.Where || slices.ContainsFunc(c.UIDs, func(uid string) bool {
		_, shared := slices.BinarySearch(other.UIDs, uid)
		return shared
	})
}

// chooseLocation picks one of several spellings. A configured value with whitespace
// selects exactly its own rows, if it has any. Any other selects those that the same
// cluster wrote last, because the user may just have removed the whitespace.
func chooseLocation(configured Location, identity string, candidates []locationCandidate) (use Location, unused []Location, err error) {
	exact := slices.IndexFunc(candidates, func(c locationCandidate) bool {
		return c.Where == configured && (identity == "" || c.Identity == "" || c.Identity == identity)
	})
	known := exact
	if known < 0 && identity != "" {
		known = slices.IndexFunc(candidates, func(c locationCandidate) bool { return c.Identity == identity })
	}
	pinned := exact >= 0 && configured != configured.trimmed()

	anchor := candidates[max(known, 0)]
	best := anchor
	for _, c := range candidates {
		switch {
		case anchor.sameCluster(c):
			unused = append(unused, c.Where)
			if !pinned && c.WrittenAt.After(best.WrittenAt) {
				best = c
			}
		case known < 0:
			return Location{}, nil, fmt.Errorf("%s and %s belong to different clusters; set CLUSTER_ID and FINOPS_DB_SCHEMA exactly as stored", anchor.Where, c.Where)
		}
	}
	return best.Where, slices.DeleteFunc(unused, func(l Location) bool { return l == best.Where }), nil
}
