package billing

import (
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/cli-runtime/pkg/genericclioptions"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/cli/plugin"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// options holds the global flags and the connections of one invocation.
type options struct {
	Environment

	kube          *genericclioptions.ConfigFlags
	namespaces    []string
	allNamespaces bool
	output        string
	clockOffset   time.Duration
	database      bool
	account       string
	fleet         []string // Nil without --fleet.

	parsed  bool // Until it is set, every error is a usage error.
	opened  *store.Store
	located audit.Settings // The settings of opened.
	hubPool *pgxpool.Pool
	spinner *spinner
}

func (o *options) addFlags(root *cobra.Command) {
	flags := root.PersistentFlags()
	o.kube = plugin.AddConnectionFlags(root)
	flags.StringSliceVarP(&o.namespaces, "namespace", "n", nil, "Show only these namespaces: `NS[,NS]`")
	flags.BoolVarP(&o.allNamespaces, "all-namespaces", "A", false, "Show all namespaces (the default with --database)")
	o.output = outputTable
	flags.VarP(lowercase(&o.output), "output", "o", "Output `FORMAT`: table, json, yaml or csv; preview, statements and close --dry-run also have pdf")
	flags.DurationVar(&o.clockOffset, "clock-offset", 0, "Offset added to the clock, as on the provider; for tests only")
	flags.BoolVar(&o.database, "database", false, "Connect to the PostgreSQL database in POSTGRES_CONNECTION_STRING instead of the billing API")
}

func (o *options) validate(cmd *cobra.Command) error {
	if extra := cmd.Annotations[extraOutput]; !slices.Contains(outputFormats, o.output) && (extra == "" || o.output != extra) {
		if extra != "" {
			return bill.Invalidf("invalid --output %q: use table, json, yaml, csv or %s", o.output, extra)
		}
		return bill.Invalidf("invalid --output %q: use table, json, yaml or csv", o.output)
	}
	if cmd.Flags().Changed("namespace") && len(o.namespaces) == 0 {
		o.namespaces = []string{""} // An unset shell variable must not select every tenant.
	}
	for i, name := range o.namespaces {
		o.namespaces[i] = strings.TrimSpace(name)
		if len(validation.IsDNS1123Label(o.namespaces[i])) > 0 {
			return bill.Invalidf("invalid --namespace %q: use namespace names, such as -n acme,acme-labs", name)
		}
	}
	slices.Sort(o.namespaces)
	o.namespaces = slices.Compact(o.namespaces)
	if err := o.validateAccount(cmd); err != nil {
		return err
	}
	if flag := cmd.Flags().Lookup("subscription"); flag != nil && flag.Changed {
		return flag.Value.Set(o.qualify(flag.Value.String()))
	}
	return nil
}

// now returns the time in UTC, shifted by --clock-offset.
func (o *options) now() time.Time { return o.Now().Add(o.clockOffset).UTC() }

// scope returns the scope of database queries. As in kubectl, -A overrides -n.
func (o *options) scope() store.Scope {
	if o.allNamespaces {
		return store.Scope{}
	}
	return store.Scope{Namespaces: o.namespaces}
}
