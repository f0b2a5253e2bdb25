package catalog

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"path"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/catalog/inventory"
	"github.com/provider-finops/provider-finops/internal/cli/plugin"
)

func treeCommand(o *options) *cobra.Command {
	q := &query{options: o}
	return q.subjectCommand(&cobra.Command{
		Use:     "tree SUBJECT",
		Short:   "Show the dependencies of a Release or a component version",
		Example: "  solarctl tree release portal -n acme\n  solarctl tree platform-service:2.3.0 -n catalog",
	}, func(context.Context) error {
		err := o.print(map[string]any{"items": q.trees}, func(w io.Writer) {
			for i, tree := range q.trees {
				if i > 0 {
					fmt.Fprintln(w)
				}
				printTree(w, tree)
			}
		})
		if err != nil {
			return err
		}
		for _, tree := range q.trees {
			if tree.Problem != "" {
				return findingsf("%s is blocked", tree.Nodes[0].Name)
			}
		}
		return nil
	})
}

func printTree(w io.Writer, tree inventory.Tree) {
	if tree.Target != "" {
		linef(w, "Target %s", tree.Target)
	}
	t := newTable("NAME", "COMPONENT", "VERSION", "REQUIRED", "SCOPE", "STATE")
	prefixes := plugin.Branches(len(tree.Nodes), func(i int) int { return tree.Nodes[i].Depth })
	for i, n := range tree.Nodes {
		if i == 0 && n.Name == n.Ref.Name && n.Component != "" {
			n.Name = path.Base(n.Component) // The object name is long and repeats the next columns.
		}
		if n.Repeated {
			n.State += " (see above)"
		}
		t.Row(prefixes[i]+n.Name, n.Component, cmp.Or(n.Version, "-"), n.Requirement, scope(n.ClusterWide), n.State)
	}
	t.Print(w)
	if tree.Problem != "" {
		linef(w, "%s", tree.Problem)
	}
}

func scope(clusterWide bool) string {
	if clusterWide {
		return "cluster-wide"
	}
	return ""
}
