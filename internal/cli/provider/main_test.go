package provider

import (
	"bytes"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/version"
)

// TestCommandLine checks that help and version go to stdout and short errors to
// stderr.
func TestCommandLine(t *testing.T) {
	cases := map[string]struct {
		reason string
		args   []string
		code   int
		stdout string // Expected prefix.
		stderr string
	}{
		"Help":        {reason: "Help goes to stdout, so it can be piped.", args: []string{"--help"}, stdout: "provider-finops bills Kubernetes tenants."},
		"Version":     {reason: "The version is one line.", args: []string{"--version"}, stdout: "provider-finops " + version.String() + "\n"},
		"UnknownFlag": {reason: "An error is printed without the usage.", args: []string{"--bogus"}, code: 2, stderr: "provider-finops: flag provided but not defined: -bogus\nSee --help.\n"},
		"BadMode":     {reason: "The error lists the valid values.", args: []string{"--mode=bogus"}, code: 2, stderr: "provider-finops: --mode must be one of controller, cronjob, collectionjob, meterjob, closejob, cloudjob, catalog, api, ui, not \"bogus\"\nSee --help.\n"},
		"CommandFlag": {reason: "Subcommands also omit the usage after an error.", args: []string{"verify", "--bogus"}, code: 2, stderr: "provider-finops: flag provided but not defined: -bogus\nSee --help.\n"},
		"CommandHelp": {reason: "Subcommands have their own help.", args: []string{"verify", "--help"}, stdout: "provider-finops verify"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var stdout, stderr bytes.Buffer
			code := run(t.Context(), tc.args, environmentOf(nil), &stdout, &stderr)
			if diff := cmp.Diff(tc.code, code); diff != "" {
				t.Errorf("%s\nexit code: -want, +got:\n%s", tc.reason, diff)
			}
			if !strings.HasPrefix(stdout.String(), tc.stdout) || (tc.stdout == "") != (stdout.Len() == 0) {
				t.Errorf("%s\nstdout: want it to begin with %q, got %q", tc.reason, tc.stdout, &stdout)
			}
			if diff := cmp.Diff(tc.stderr, stderr.String()); diff != "" {
				t.Errorf("%s\nstderr: -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
