package provider

import (
	"bytes"
	"strings"
	"testing"
)

// TestCommands checks argument validation and exit codes without a database.
func TestCommands(t *testing.T) {
	database := map[string]string{"POSTGRES_CONNECTION_STRING": "postgres://user@127.0.0.1:1/none?connect_timeout=1"}
	cases := map[string]struct {
		reason string
		args   []string
		env    map[string]string
		code   int
		output string
	}{
		"VerifyHelp":         {"--help succeeds.", []string{"verify", "--help"}, nil, 0, "Recomputes every final charge"},
		"ExplainHelp":        {"--help succeeds.", []string{"explain", "--help"}, nil, 0, "Shows how a charge was computed"},
		"NoDatabase":         {"The error names the missing variable.", []string{"verify"}, nil, 2, "POSTGRES_CONNECTION_STRING must be set"},
		"WrongHour":          {"An invalid hour does not fall back to the default.", []string{"verify", "--from", "yesterday"}, database, 2, `cannot read "yesterday"`},
		"NoHour":             {"An empty range must not pass verification.", []string{"verify", "--from", "2026-05", "--to", "2026-04"}, database, 2, `cannot verify from "2026-05" to "2026-04"`},
		"TooMany":            {"Extra arguments are rejected.", []string{"verify", "2026-04"}, database, 2, "verify takes 0 arguments after its flags, got 1"},
		"MissingPeriod":      {"The period is required.", []string{"explain", "acme/web"}, database, 2, "explain takes 2 to 3 arguments after its flags, got 1: provider-finops explain NAMESPACE/NAME|UID PERIOD [SOURCE]\n"},
		"WrongSource":        {"There is no such meter.", []string{"explain", "acme/web", "2026-04", "egressGb"}, database, 2, `cannot explain "egressGb"`},
		"VerifyUnreachable":  {"A connection error must not pass verification.", []string{"verify"}, database, 1, "cannot"},
		"ExplainUnreachable": {"A connection error fails the command.", []string{"explain", "acme/web", "2026-04"}, database, 1, "cannot"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var stdout, stderr bytes.Buffer
			code := run(t.Context(), tc.args, func(name string) string { return tc.env[name] }, &stdout, &stderr)
			if code != tc.code || !strings.Contains(stdout.String()+stderr.String(), tc.output) {
				t.Errorf("%s\nrun(%q): want exit code %d and %q, got %d, %s%s", tc.reason, tc.args, tc.code, tc.output, code, &stdout, &stderr)
			}
		})
	}
}
