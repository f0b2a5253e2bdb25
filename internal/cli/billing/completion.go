package billing

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/provider-finops/provider-finops/internal/billing/inspect"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/cli/plugin"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// completionTimeout keeps an unreachable server from freezing the shell.
const completionTimeout = 5 * time.Second

// fixedValues are the values of enumerated flags.
var fixedValues = map[string][]string{
	"output":        outputFormats,
	"by":            keyNames(),
	"allow":         statements.Waivable,
	"kind":          {"credit", "correction"},
	"format":        {"csv", "parquet"},
	"granularity":   {"hour", "day", "month"},
	"focus-version": {"1.2", "1.3", "1.4"},
}

// addCompletion completes flags by their names, and arguments by their placeholders in
// the usage line.
func (o *options) addCompletion(cmd *cobra.Command) {
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		// It fails only for a flag that has a completion of its own.
		_ = cmd.RegisterFlagCompletionFunc(f.Name, func(cmd *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
			values, directive := o.complete(cmd.Context(), f.Name, typed)
			if extra := cmd.Annotations[extraOutput]; f.Name == "output" && extra != "" && strings.HasPrefix(extra, typed) {
				values = append(values, extra)
			}
			return values, directive
		})
	})
	for _, child := range cmd.Commands() {
		o.addCompletion(child)
		child.ValidArgsFunction = func(cmd *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
			use := cmd.Use
			if o.account != "" && cmd.Name() == "explain" {
				use = "explain PERIOD"
			}
			values, _ := o.complete(cmd.Context(), placeholder(use, len(args)), typed)
			return values, cobra.ShellCompDirectiveNoFileComp
		}
	}
}

// placeholder returns the lower-case name of the argument at a position, or "".
func placeholder(use string, position int) string {
	for i, word := range strings.Fields(use)[1:] {
		name := strings.ToLower(strings.Trim(word, "[]."))
		if strings.HasPrefix(name, "-") {
			break
		}
		if i == position || strings.HasSuffix(word, "...") {
			return name
		}
	}
	return ""
}

// complete completes the last item of a comma-separated list.
func (o *options) complete(ctx context.Context, name, typed string) ([]string, cobra.ShellCompDirective) {
	values, known := o.candidates(ctx, name)
	if !known {
		return nil, cobra.ShellCompDirectiveDefault
	}
	earlier := typed[:strings.LastIndex(typed, ",")+1]
	var matches []string
	for _, value := range values {
		if strings.HasPrefix(earlier+value, typed) && !strings.Contains(","+earlier, ","+value+",") {
			matches = append(matches, earlier+value)
		}
	}
	slices.Sort(matches)
	if len(matches) == 1 && strings.HasSuffix(matches[0], ":") { // A label's name follows.
		return matches, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
	}
	return slices.Compact(matches), cobra.ShellCompDirectiveNoFileComp
}

func (o *options) candidates(ctx context.Context, name string) (values []string, known bool) {
	switch name {
	case "period", "from", "to":
		values = append(values, bill.LastMonth, bill.ThisMonth)
		month := bill.MonthOf(o.now())
		for range 12 {
			values = append(values, month.String())
			month = month.Previous()
		}
	case "meter":
		for _, meter := range meter.Sources() {
			values = append(values, string(meter))
		}
		values = append(values, o.chargedSources(ctx)...)
	case "account":
		values = o.knownAccounts(ctx)
	case "subscription":
		for _, s := range o.knownSubscriptions(ctx) {
			values = append(values, s.Namespace+"/"+s.Name)
		}
	case "namespace":
		o.allNamespaces = true
		for _, s := range o.knownSubscriptions(ctx) {
			values = append(values, s.Namespace)
		}
	case "context":
		config, _ := o.kube.ToRawKubeConfigLoader().RawConfig()
		for name := range config.Contexts {
			values = append(values, name)
		}
	default:
		values, known = fixedValues[name]
		return values, known
	}
	return values, true
}

// chargedSources returns the custom meters and classes on the scope's bill of the last week,
// or none after a failure. Unlike CustomMeters, tenants can read that.
func (o *options) chargedSources(ctx context.Context) (sources []string) {
	const week = 7 * 24 * time.Hour
	ctx, cancel := context.WithTimeout(ctx, completionTimeout)
	defer cancel()
	reports, err := o.reports(ctx)
	if err != nil {
		return nil
	}
	end := hour.Of(o.now()).Add(hour.Length)
	groups, err := reports.Groups(ctx, report.Query{Period: bill.Period{From: end.Add(-week), To: end}, By: []bill.Key{bill.ByMeter, bill.ByClass}})
	if err != nil {
		return nil
	}
	for g := range groups.Items {
		name := meter.Name(g.Keys[bill.ByMeter])
		class := g.Keys[bill.ByClass]
		if !name.Custom() {
			continue
		}
		sources = append(sources, string(name))
		if plugin.Printable(class) == class { // A line break would start another candidate.
			sources = append(sources, string(name.WithClass(class)))
		}
	}
	return sources
}

// knownSubscriptions reads the database or the cluster. A shell cannot show an error
// while it completes, so a failure yields no names.
func (o *options) knownSubscriptions(ctx context.Context) (all []bill.Subscription) {
	ctx, cancel := context.WithTimeout(ctx, completionTimeout)
	defer cancel()
	if o.database {
		_ = o.read(ctx, func(s *store.Snapshot) (err error) {
			all, err = s.Subtree(ctx, "")
			return err
		})
		return all
	}
	*o.kube.Timeout = completionTimeout.String() // Discovery takes no context.
	cluster, err := o.cluster()
	if err != nil {
		return nil
	}
	scope, _ := o.objectScope("")
	objects, _ := inspect.Subscriptions(ctx, cluster, scope)
	for _, s := range objects {
		all = append(all, bill.Subscription{Namespace: s.Namespace, Name: s.Name})
	}
	return all
}
