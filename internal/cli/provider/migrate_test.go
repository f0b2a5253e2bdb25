package provider

import (
	"fmt"
	"io/fs"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
	"github.com/provider-finops/provider-finops/migrations"
)

func TestMigrateCommand(t *testing.T) {
	files, err := fs.Glob(migrations.Files, "*.up.sql")
	if err != nil {
		t.Fatal(err)
	}
	newer := pgtest.Database(t)
	newer.Run(t, "UPDATE finops_schema_migrations SET version = 9999")

	cases := map[string]struct {
		dsn  string
		args []string
		code int
		want string
	}{
		"EmptyDatabase":   {dsn: pgtest.Empty(t), want: fmt.Sprintf("upgraded the schema from version 0 to %d\n", len(files))},
		"UpToDate":        {dsn: pgtest.Database(t).DSN, want: "the schema is up to date\n"},
		"NewerSchema":     {dsn: newer.DSN, code: 1, want: "version 9999"},
		"Timeout":         {dsn: newer.DSN, args: []string{"--timeout=1ns"}, code: 1, want: "--timeout of 1ns exceeded"},
		"NegativeTimeout": {args: []string{"--timeout=-1s"}, code: 2, want: "--timeout must not be negative"},
		"NoDSN":           {code: 2, want: "POSTGRES_CONNECTION_STRING must be set"},
		"InvalidDSN":      {dsn: "postgres://user:hunter2@[", code: 2, want: "POSTGRES_CONNECTION_STRING"},
		"ExtraArgument":   {args: []string{"down"}, code: 2, want: "migrate takes 0 arguments"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var out strings.Builder
			env := map[string]string{"POSTGRES_CONNECTION_STRING": tc.dsn}
			code := run(t.Context(), append([]string{"migrate"}, tc.args...), func(name string) string { return env[name] }, &out, &out)
			if code != tc.code || !strings.Contains(out.String(), tc.want) || strings.Contains(out.String(), "hunter2") {
				t.Errorf("want exit code %d, %q and no password, got %d: %s", tc.code, tc.want, code, &out)
			}
		})
	}
}
