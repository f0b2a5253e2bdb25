package provider

import (
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/offer"
)

func TestPriceFlags(t *testing.T) {
	type want struct {
		Namespaces []string
		Interval   time.Duration
		Wrong      string
	}
	cases := map[string]struct {
		reason string
		args   []string
		want   want
	}{
		"Defaults": {
			reason: "By default all namespaces are eligible and no restart interval is set.",
		},
		"Set": {
			reason: "Spaces around names are trimmed.",
			args:   []string{"--pricebook-namespaces=finops-operator-system, prices", "--opencost-restart-min-interval=5m"},
			want:   want{Namespaces: []string{"finops-operator-system", "prices"}, Interval: 5 * time.Minute},
		},
		"EmptyName": {
			reason: "A blank list must not select all namespaces.",
			args:   []string{"--pricebook-namespaces= "},
			want:   want{Wrong: `--pricebook-namespaces must be comma-separated namespace names: "" is invalid`},
		},
		"NoName": {
			reason: "A glob would silently match no namespace.",
			args:   []string{"--pricebook-namespaces=finops-*"},
			want:   want{Wrong: `--pricebook-namespaces must be comma-separated namespace names: "finops-*" is invalid`},
		},
		"Negative": {
			reason: "An invalid value does not fall back to the default.",
			args:   []string{"--opencost-restart-min-interval=-5m"},
			want:   want{Wrong: "--opencost-restart-min-interval must not be negative, but is -5m0s"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := want{}
			if f, err := parse(tc.args, io.Discard); err != nil {
				got.Wrong = err.Error()
			} else {
				got = want{Namespaces: splitNames(f.priceBookNamespaces), Interval: f.openCostRestartMinInterval}
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("\n%s\nparse(%q): -want, +got:\n%s", tc.reason, tc.args, diff)
			}
		})
	}
}

func TestPolicyFlags(t *testing.T) {
	type want struct {
		Guard   offer.Guard
		Kinds   []string
		Release time.Duration
		Wrong   string
	}
	cases := map[string]struct {
		reason string
		args   []string
		want   want
	}{
		"Defaults": {reason: "Optional behaviour is off by default."},
		"Set": {
			reason: "Core kinds have no API group.",
			args:   []string{"--offering-guard=ready", "--target-kinds=v1/ConfigMap, apps/v1/Deployment", "--builtin-release-after=24h"},
			want:   want{Guard: offer.GuardReady, Kinds: []string{"v1/ConfigMap", "apps/v1/Deployment"}, Release: 24 * time.Hour},
		},
		"NoGuard": {
			reason: "An invalid value does not fall back to the default.",
			args:   []string{"--offering-guard=none"},
			want:   want{Wrong: `--offering-guard must be all or ready, not "none"`},
		},
		"NegativeRelease": {
			reason: "A negative duration is rejected.",
			args:   []string{"--builtin-release-after=-1h"},
			want:   want{Wrong: "--builtin-release-after must not be negative, but is -1h0m0s"},
		},
		"NoKind": {
			reason: "A kind without a version would silently match no target.",
			args:   []string{"--target-kinds=ConfigMap"},
			want:   want{Wrong: `--target-kinds must be comma-separated kinds such as v1/ConfigMap or apps/v1/Deployment: "ConfigMap" is invalid`},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := want{}
			if f, err := parse(tc.args, io.Discard); err != nil {
				got.Wrong = err.Error()
			} else {
				got = want{Guard: f.guard(), Kinds: splitNames(f.targetKinds), Release: f.builtinReleaseAfter}
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("\n%s\nparse(%q): -want, +got:\n%s", tc.reason, tc.args, diff)
			}
		})
	}
}

func TestErrorLogStackTraces(t *testing.T) {
	cases := map[string]struct {
		reason string
		args   []string
		traced bool
	}{
		"Default":   {"Stack traces are off by default.", nil, false},
		"Requested": {"The flag enables stack traces.", []string{"--zap-stacktrace-level=error"}, true},
		"Devel":     {"Development mode enables stack traces.", []string{"--zap-devel", "--zap-encoder=json"}, true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			f, err := parse(append([]string{"--mode=collectionjob"}, tc.args...), io.Discard)
			if err != nil {
				t.Fatal(err)
			}
			var out bytes.Buffer
			f.zap.DestWriter = &out
			newLogger(f).Error(errors.New("no such thing"), "cannot settle a Subscription") //nolint:err113 // The error is only logged.
			if traced := strings.Contains(out.String(), "TestErrorLogStackTraces"); traced != tc.traced || strings.Count(out.String(), "\n") != 1 {
				t.Errorf("%s Got:\n%s", tc.reason, &out)
			}
		})
	}
}

// An upgrade must not publish amounts on an endpoint that anyone can read.
func TestAccountLimit(t *testing.T) {
	for args, want := range map[string]int{
		"--metrics-max-accounts=5":                                                     0,
		"--metrics-bind-address=:8443":                                                 1000,
		"--metrics-bind-address=:8443 --metrics-max-accounts=0":                        0,
		"--metrics-bind-address=:8080 --metrics-secure=false":                          0,
		"--metrics-bind-address=:8080 --metrics-secure=false --metrics-max-accounts=5": 5,
	} {
		f, err := parse(strings.Fields(args), io.Discard)
		if err != nil {
			t.Fatal(err)
		}
		if got := f.accountLimit(); got != want {
			t.Errorf("%s: the limit is %d, want %d", args, got, want)
		}
	}
	if _, err := parse([]string{"--metrics-max-accounts=-1"}, io.Discard); err == nil || !strings.Contains(err.Error(), "0 or more") {
		t.Errorf("a negative limit: got %v, want an error that names the range", err)
	}
}

func TestCostJobNamespaces(t *testing.T) {
	for name, tc := range map[string]struct {
		args    []string
		own     string
		want    []string
		invalid bool
	}{
		"UnderCrossplane":    {own: "crossplane-system", want: []string{"finops-operator-system", "crossplane-system"}},
		"ReplacesTheDefault": {args: []string{"--costjob-namespaces=a, b"}, own: "billing", want: []string{"a", "b", "billing"}},
		"EmptyIsNotAll":      {args: []string{"--costjob-namespaces="}, want: []string{""}},
		"All":                {args: []string{"--costjob-namespaces=*"}, own: "billing"},
		"Glob":               {args: []string{"--costjob-namespaces=team-*"}, invalid: true},
	} {
		f, err := parse(tc.args, io.Discard)
		if (err != nil) != tc.invalid {
			t.Errorf("%s: got error %v, want one: %t", name, err, tc.invalid)
		}
		if err != nil {
			continue
		}
		if diff := cmp.Diff(tc.want, f.secretNamespaces(tc.own)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
