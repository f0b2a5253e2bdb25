package provider

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	verification "github.com/provider-finops/provider-finops/internal/billing/verify"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// commands are the subcommands, which run instead of a mode.
var commands = map[string]func(ctx context.Context, args []string, getenv func(string) string, stdout, stderr io.Writer) int{
	"verify":      verify,
	"explain":     explain,
	"certificate": makeCertificate,
	"migrate":     migrateSchema,
	"manifests":   writeManifests,

	"apply-crds":        applyCRDs,
	"select-database":   selectDatabase,
	"collect":           collect,
	"remove-finalizers": removeFinalizers,
}

const verifyUsage = `provider-finops verify [--from HOUR] [--to HOUR] [--subscription UID] [--strict]

Recomputes every final charge from the recorded versions, PriceBooks and
allocations, and prints each difference. Also reports missing hours, hours charged
twice, unsettled Subscriptions and stale provisional rows. For closed months, it
checks the numbers, lines and rounding of the statements.

Exit code 0: no differences; 1: differences, completeness findings with --strict,
or the check failed; 2: invalid arguments.

Reads POSTGRES_CONNECTION_STRING, FINOPS_DB_SCHEMA, CLUSTER_ID, OPENCOST_AGGREGATE,
SETTLE_DELAY and EMPTY_CONFIRM_AFTER, as the collectors do.

`

// verify runs the verify command and returns its exit code.
func verify(ctx context.Context, args []string, getenv func(string) string, stdout, stderr io.Writer) int {
	set := commandFlags("verify", verifyUsage)
	from := set.String("from", "", "first hour, such as 2026-04-01T00, 2026-04-01 or 2026-04 (default: the oldest)")
	to := set.String("to", "", "end hour, exclusive, in the format of --from (default: no limit)")
	uid := set.String("subscription", "", "UID of the Subscription to verify (default: all)")
	strict := set.Bool("strict", false, "also exit with 1 if billing is incomplete")
	if code, done := parseCommand(set, args, 0, 0, stdout, stderr); done {
		return code
	}
	q := audit.Request{UID: *uid}
	var err error
	if q.From, err = parseBound(*from); err != nil {
		return exitUsage(stderr, err)
	}
	if q.To, err = parseBound(*to); err != nil {
		return exitUsage(stderr, err)
	}
	if !q.To.IsZero() && !q.From.Before(q.To) {
		return exitUsage(stderr, fmt.Errorf("cannot verify from %q to %q: --from must be before --to", *from, *to))
	}
	settings, err := audit.FromEnvironment(getenv)
	if err != nil {
		return exitUsage(stderr, err)
	}
	if err := locateAudit(ctx, &settings, stderr); err != nil {
		return exitFailure(stderr, err)
	}

	passed, err := verification.Run(ctx, settings, verification.Request{Request: q, Strict: *strict, Now: time.Now()}, stdout)
	if err != nil {
		return exitFailure(stderr, err)
	}
	if !passed {
		return 1
	}
	return 0
}

var explainUsage = `provider-finops explain NAMESPACE/NAME|UID PERIOD [SOURCE]

Shows how a charge was computed. PERIOD is a month (2026-04), a day (2026-04-01)
or an hour (2026-04-01T10), in UTC. For a month or day, lists the hourly charges
and their totals. For an hour, shows the fee's tick boundaries and the quantity,
rate, PriceBook and margin of each allocation, series or declared value.
SOURCE is ` + meter.Join(meter.Sources(), "or") + `,
or a CustomMeter, optionally as METER/CLASS.

Reads the same variables as verify.

`

// explain runs the explain command and returns its exit code.
func explain(ctx context.Context, args []string, getenv func(string) string, stdout, stderr io.Writer) int {
	set := commandFlags("explain", explainUsage)
	if code, done := parseCommand(set, args, 2, 3, stdout, stderr); done {
		return code
	}
	source, err := audit.ParseSource(set.Arg(2))
	if err != nil {
		return exitUsage(stderr, err)
	}
	period, err := audit.ParsePeriod(set.Arg(1))
	if err != nil {
		return exitUsage(stderr, err)
	}
	settings, err := audit.FromEnvironment(getenv)
	if err != nil {
		return exitUsage(stderr, err)
	}
	if err := locateAudit(ctx, &settings, stderr); err != nil {
		return exitFailure(stderr, err)
	}

	q := audit.ExplainRequest{Subscription: set.Arg(0), Period: period, Source: source}
	err = audit.Explain(ctx, settings, q, stdout)
	if invalid, ok := errors.AsType[*bill.InputError](err); ok {
		return exitUsage(stderr, invalid)
	}
	if err != nil {
		return exitFailure(stderr, err)
	}
	return 0
}

func commandFlags(name, text string) *flag.FlagSet {
	set := flag.NewFlagSet(name, flag.ContinueOnError)
	set.SetOutput(io.Discard) // Do not print the usage after every error.
	set.Usage = func() {
		_, _ = fmt.Fprint(set.Output(), text)
		set.PrintDefaults()
	}
	return set
}

// parseCommand parses a subcommand's arguments. After --help or a usage error it
// returns the exit code and true.
func parseCommand(set *flag.FlagSet, args []string, least, most int, stdout, stderr io.Writer) (int, bool) {
	err := set.Parse(args)
	if errors.Is(err, flag.ErrHelp) {
		set.SetOutput(stdout)
		set.Usage()
		return 0, true
	}
	if err != nil {
		return exitUsage(stderr, err), true
	}
	if set.NArg() < least || set.NArg() > most {
		want := fmt.Sprintf("%d arguments", least)
		if most > least {
			want = fmt.Sprintf("%d to %d arguments", least, most)
		} else if least == 1 {
			want = "1 argument"
		}
		return exitUsage(stderr, fmt.Errorf("%s takes %s after its flags, got %d: %s", set.Name(), want, set.NArg(), synopsis(set))), true
	}
	return 0, false
}

// synopsis returns the first line of a command's help.
func synopsis(set *flag.FlagSet) string {
	var help strings.Builder
	set.SetOutput(&help)
	set.Usage()
	set.SetOutput(io.Discard)
	first, _, _ := strings.Cut(help.String(), "\n")
	return first
}

func exitFailure(stderr io.Writer, err error) int {
	_, _ = fmt.Fprintf(stderr, "provider-finops: %v\n", err)
	return 1
}

func exitUsage(stderr io.Writer, err error) int {
	_, _ = fmt.Fprintf(stderr, "provider-finops: %v\nSee --help.\n", err)
	return 2
}

// parseBound returns the start of a period, or the zero time for an empty string.
func parseBound(text string) (time.Time, error) {
	if text == "" {
		return time.Time{}, nil
	}
	p, err := audit.ParsePeriod(text)
	return p.Start, err
}
