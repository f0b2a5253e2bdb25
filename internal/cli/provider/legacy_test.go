package provider

import (
	"io"
	"testing"

	"github.com/provider-finops/provider-finops/internal/controller/billing/costjob"
)

// TestReadsLegacyReferences checks the two ways to accept references without a
// namespace, which older CRDs allowed.
func TestReadsLegacyReferences(t *testing.T) {
	cases := map[string]struct {
		reason   string
		args     []string
		variable string
		want     bool
	}{
		"Default":  {reason: "It is disabled by default."},
		"Flag":     {reason: "The flag enables it.", args: []string{"--legacy-reference-namespaces"}, want: true},
		"Variable": {reason: "The variable enables it in collector pods.", variable: "true", want: true},
		"Other":    {reason: "Only the value true enables it.", variable: "yes"},
		"FlagOff":  {reason: "The flag accepts false.", args: []string{"--legacy-reference-namespaces=false"}},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			f, err := parse(c.args, io.Discard)
			if err != nil {
				t.Fatal(err)
			}
			getenv := func(name string) string {
				if name == costjob.LegacyReferences {
					return c.variable
				}
				return ""
			}
			if got := readsLegacyReferences(f, getenv); got != c.want {
				t.Errorf("%s: want %t, got %t", c.reason, c.want, got)
			}
		})
	}
}
