package catalog

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/constructor"
	"github.com/provider-finops/provider-finops/internal/catalog/inventory"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
)

func planCommand(o *options) *cobra.Command {
	var files []string
	cmd := &cobra.Command{
		Use:     "target NAME",
		Short:   "Show what a Target would run, without changing anything",
		Example: "  solarctl plan target edge-1 -n clusters --add release.yaml",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			target, registry, err := o.readTarget(cmd.Context(), args[0])
			if err != nil {
				return err
			}
			added, err := o.readReleases(files)
			if err != nil {
				return fmt.Errorf("--add: %w", err)
			}
			plan, err := inventory.PreviewPlan(cmd.Context(), o.cluster, target, registry, added, o.Now())
			if err != nil {
				return err
			}
			return cmp.Or(o.print(plan, func(w io.Writer) { printPlan(w, plan, o.namespace) }), refusal(plan, added, o.namespace))
		},
	}
	cmd.Flags().StringArrayVar(&files, "add", nil, "Plan as if the Releases in `FILE` were applied and bound; repeatable, - for standard input")
	return cmd
}

func (o *options) readReleases(files []string) (releases []*v1alpha1.Release, _ error) {
	for _, file := range files {
		_, text, err := constructor.Read(file, o.Stdin)
		if err != nil {
			return nil, err
		}
		objects, err := inventory.DecodeManifests(text, o.namespace)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		before := len(releases)
		for _, obj := range objects {
			if r, ok := obj.(*v1alpha1.Release); ok {
				if r.Spec.ComponentVersionRef.Name == "" {
					return nil, fmt.Errorf("%s: Release %q needs spec.componentVersionRef.name", file, r.Name)
				}
				releases = append(releases, r)
			}
		}
		if len(releases) == before {
			return nil, fmt.Errorf("%s has no Release", file)
		}
	}
	slices.Reverse(releases) // As in kubectl apply, the last of two with one name counts.
	return releases, nil
}

// refusal returns an error unless the plan accepts the added Releases or, without any,
// all of them. Waiting for a wave is no refusal.
func refusal(plan inventory.Plan, added []*v1alpha1.Release, namespace string) error {
	for _, r := range plan.Releases {
		ref := objects.Resolve(r.Ref, namespace)
		counts := added == nil || slices.ContainsFunc(added, func(a *v1alpha1.Release) bool { return objects.Ref(a) == ref })
		if counts && r.State != v1alpha1.ReleaseStateAccepted && r.Reason != v1alpha1.ReasonGated && r.Reason != v1alpha1.ReasonDryRun {
			return findingsf("the plan does not accept Release %s", ref)
		}
	}
	return nil
}

func printPlan(w io.Writer, plan inventory.Plan, namespace string) {
	releases := newTable("RELEASE", "VERSION", "STATE", "REASON", "MESSAGE")
	for _, r := range plan.Releases {
		releases.Row(objects.Resolve(r.Ref, namespace), r.RootVersion, r.State, r.Reason, r.Message)
	}
	releases.Print(w)
	fmt.Fprintln(w)
	nodes := newTable("ORDER", "CHANGE", "COMPONENT", "VERSION", "NAMESPACE", "SCOPE", "NEEDED BY")
	for _, n := range plan.Nodes {
		if n.PublishedVersion != "" && n.PublishedVersion != n.Version {
			n.Version = n.PublishedVersion + " -> " + n.Version
		}
		nodes.Row(n.Order, n.Change, n.Component, n.Version, n.Namespace, scope(n.ClusterWide), shortList(n.Releases))
	}
	nodes.Print(w)
	if len(plan.Secrets) > 0 {
		fmt.Fprintln(w)
		linef(w, "Secrets that the cluster needs: %s", strings.Trim(fmt.Sprint(plan.Secrets), "[]"))
	}
}
