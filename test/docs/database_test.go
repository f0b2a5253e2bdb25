package docs_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// TestDatabasePageIsComplete checks that the reference names every table and
// column. The minimum counts in this file catch a search that finds nothing.
func TestDatabasePageIsComplete(t *testing.T) {
	inManual(t)
	page := read(t, "reference/database.md")
	db := pgtest.Database(t)
	rows, err := db.Pool.Query(t.Context(), `
		SELECT c.relname || '.' || a.attname
		  FROM pg_class AS c
		  JOIN pg_attribute AS a ON a.attrelid = c.oid
		 WHERE c.relnamespace = current_schema()::regnamespace AND c.relkind IN ('r', 'p', 'm') AND NOT c.relispartition
		   AND a.attnum > 0 AND NOT a.attisdropped AND c.relname <> 'finops_schema_migrations'
		 ORDER BY 1`)
	if err != nil {
		t.Fatal(err)
	}
	columns, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		t.Fatal(err)
	}
	if len(columns) < 80 {
		t.Fatalf("found only %d columns", len(columns))
	}
	absent := map[string]bool{}
	for _, c := range columns {
		table, column, _ := strings.Cut(c, ".")
		for _, word := range undocumented(page, []string{table, column}) {
			absent[word] = true
		}
	}
	if diff := cmp.Diff(map[string]bool{}, absent); diff != "" {
		t.Errorf("undocumented tables and columns: -want, +got:\n%s", diff)
	}
}

// TestQueriesRun executes every SQL block against the current schema.
func TestQueriesRun(t *testing.T) {
	inManual(t)
	db := pgtest.Database(t)
	ran := 0
	for _, page := range pages(t) {
		if page == "operations/postgresql.md" {
			continue // It needs its own database and roles; test/postgres runs it.
		}
		for _, block := range codeBlocks(t, page, "sql") {
			for query := range strings.SplitSeq(block, ";") {
				query = strings.TrimSpace(query)
				if query == "" {
					continue
				}
				ran++
				if err := dryRunQuery(t, db, query); err != nil {
					t.Errorf("%s:\n%s\n%v", page, query, err)
				}
			}
		}
	}
	if ran < 8 {
		t.Errorf("found only %d queries", ran)
	}
}

var grantedRole = regexp.MustCompile(`finops_(runner|billing)\b`)

var droppedMonth = regexp.MustCompile(`DROP TABLE (\w+?)_(\d{4})_(\d{2})$`)

// dryRunQuery creates the role or partition that query needs, executes it and
// rolls back.
func dryRunQuery(t *testing.T, db pgtest.DB, query string) error {
	t.Helper()
	tx, err := db.Pool.Begin(t.Context())
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback(t.Context()) }()
	if role := grantedRole.FindString(query); role != "" {
		if _, err := tx.Exec(t.Context(), "CREATE ROLE "+role); err != nil {
			return err
		}
	}
	if m := droppedMonth.FindStringSubmatch(query); m != nil {
		if _, err := tx.Exec(t.Context(), "SELECT finops_ensure_months($1::text::timestamptz, $1::text::timestamptz)", m[2]+"-"+m[3]+"-01Z"); err != nil {
			return err
		}
	}
	_, err = tx.Exec(t.Context(), query)
	return err
}
