package main

import (
	"flag"
	"fmt"
	"os"
	"time"

	"github.com/provider-finops/provider-finops/cluster/postgres"
	"github.com/provider-finops/provider-finops/cluster/replay"
	"github.com/provider-finops/provider-finops/cluster/testbed"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// defineParts registers the flags that select the components of a test cluster.
func defineParts(flags *flag.FlagSet, controlPlane bool) func() testbed.Parts {
	var (
		assets       = flags.Bool("assets", false, "find or build the programs that envtest needs, for KUBEBUILDER_ASSETS")
		database     = flags.Bool("postgres", false, "run PostgreSQL, unless "+testbed.PostgresVariable+" names a server")
		cluster      = flags.Bool("controlplane", controlPlane, "run a Kubernetes control plane, unless "+testbed.KubeconfigVariable+" names a cluster")
		replayed     = flags.Bool("replay", false, "serve recorded OpenCost responses")
		prometheus   = definePrometheus(flags)
		logs         = flags.String("logs", "", "keep the control plane's logs in this `directory`")
		databaseArgs = definePostgres(flags)
		replayArgs   = defineReplay(flags)
	)
	return func() testbed.Parts {
		parts := testbed.Parts{ControlPlane: *cluster, Prometheus: *prometheus, Logs: *logs}
		if *assets {
			parts.Programs = toolbox.Envtest
		}
		if *database {
			options := databaseArgs()
			parts.Postgres = &options
		}
		if *replayed {
			options := replayArgs()
			parts.Replay = &options
		}
		return parts
	}
}

func defineProvider(flags *flag.FlagSet) *string {
	return flags.String("provider", "", "`path` of provider-finops (default: built from the checkout; elsewhere, found on PATH or beside the harness)")
}

func definePrometheus(flags *flag.FlagSet) *bool {
	return flags.Bool("prometheus", false, `run an empty Prometheus for custom meters; "harness prometheus" loads series`)
}

func definePostgres(flags *flag.FlagSet) func() postgres.Options {
	fsync := flags.Bool("fsync", false, "make PostgreSQL commits durable, as in production (slower)")
	return func() postgres.Options { return postgres.Options{Fsync: *fsync, Progress: os.Stderr} }
}

// defineReplay registers the flags of the replay server, a fake OpenCost. Each of
// its recordings is a real response for one hour, with one item per container.
func defineReplay(flags *flag.FlagSet) func() replay.Options {
	var anchor timeFlag
	flags.Var(&anchor, "anchor", "`hour` that the first recording maps to; later hours cycle through the recordings (default 1970-01-01T00:00:00Z)")
	offset := flags.Duration("clock-offset", 0, "offset of the replay server's clock; future hours are empty")
	items := flags.Int("items", 0, "add this many synthetic items to each hour")
	ignoreFilter := flags.Bool("ignore-filter", false, "ignore the filter parameter, like OpenCost before 2025")
	prefix := flags.String("prefix", "", "also serve under this `path`, such as /model")
	return func() replay.Options {
		at := anchor.Time
		if at.IsZero() {
			at = time.Unix(0, 0)
		}
		return replay.Options{
			Now:    func() time.Time { return time.Now().Add(*offset) },
			Anchor: at, Items: *items, IgnoreFilter: *ignoreFilter, Prefix: *prefix,
		}
	}
}

// A timeFlag is an RFC 3339 flag value.
type timeFlag struct{ time.Time }

// Set implements flag.Value.
func (i *timeFlag) Set(text string) error {
	at, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return fmt.Errorf("want a timestamp such as 2026-11-29T07:00:00Z: %w", err)
	}
	i.Time = at
	return nil
}

// String implements flag.Value.
func (i *timeFlag) String() string {
	if i == nil || i.IsZero() {
		return ""
	}
	return i.Format(time.RFC3339)
}
