package catalog

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/inventory"
)

const listedVersions = 10

func explainCommand(o *options) *cobra.Command {
	q := &query{options: o}
	return q.subjectCommand(&cobra.Command{
		Use:     "explain SUBJECT",
		Short:   "Say why dependencies are locked, held back or unresolved, and who uses a version",
		Example: "  solarctl explain cv platform-service:2.3.0 -n catalog",
	}, func(context.Context) error {
		root := q.trees[0].Nodes[0]
		if root.Component == "" { // The Release names a version that does not exist.
			return findingsf("%s", q.trees[0].Problem)
		}
		e := q.inventory.Explain(root.Ref)
		if err := o.print(e, func(w io.Writer) { printExplanation(w, e) }); err != nil {
			return err
		}
		if !e.Resolved {
			return findingsf("%s:%s is not resolved", e.Component, e.Version)
		}
		for _, tree := range q.trees {
			if tree.Problem != "" {
				return findingsf("the lock is complete, but the Release is blocked: %s", tree.Problem)
			}
		}
		if root.State == v1alpha1.ReasonNotBound {
			return findingsf("the lock is complete, but no ReleaseBinding or Profile puts the Release on a Target")
		}
		return nil
	})
}

func printExplanation(w io.Writer, e inventory.Explanation) {
	linef(w, "Name:       %s", e.Name)
	linef(w, "Component:  %s %s", e.Component, e.Version)
	linef(w, "Lock:       %s: %s", e.Reason, e.Message)
	if e.Unusable != "" {
		linef(w, "Unusable:   %s", e.Unusable)
	}
	for _, c := range e.Consumers {
		linef(w, "Used by:    %s %s/%s", c.Kind, c.Namespace, c.Name)
	}
	if more := int(e.ConsumerCount) - len(e.Consumers); more > 0 {
		linef(w, "Used by:    %d more", more)
	}
	for _, d := range e.Dependencies {
		fmt.Fprintln(w)
		linef(w, "%s", d.Component)
		linef(w, "  Locked:     %s", cmp.Or(d.Locked, "none"))
		for _, r := range d.Requirements {
			linef(w, "  Required:   %s by %s", r.Requirement, r.RequiredBy)
		}
		linef(w, "  Available:  %s", shortList(d.Available))
		if len(d.Unusable) > 0 {
			linef(w, "  Unusable:   %s", shortList(d.Unusable))
		}
		if d.HeldBack != nil {
			linef(w, "  Held back:  %s (%s)", d.HeldBack.Version, d.HeldBack.Because)
		}
	}
}

func shortList(items []string) string {
	if len(items) > listedVersions {
		return fmt.Sprintf("%s and %d more", strings.Join(items[:listedVersions], ", "), len(items)-listedVersions)
	}
	return cmp.Or(strings.Join(items, ", "), "none")
}
