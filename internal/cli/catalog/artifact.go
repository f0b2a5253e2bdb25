package catalog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/catalog/inventory"
)

func artifactListCommand(o *options) *cobra.Command {
	var check bool
	var destination string
	q := &query{options: o}
	cmd := q.subjectCommand(&cobra.Command{
		Use:     "list SUBJECT",
		Short:   "List the descriptors, charts, images and blobs that a deployment needs",
		Example: "  solarctl artifact list release portal -n acme --check\n  solarctl artifact list oci://registry.example.com//example.com/app:1.0.0 --against inside.example.com",
	}, func(ctx context.Context) error {
		artifacts, complete := q.inventory.Artifacts(q.trees)
		if check || destination != "" {
			if err := q.check(ctx, artifacts, destination); err != nil {
				return err
			}
		}
		err := o.print(map[string]any{"items": artifacts, "complete": complete}, func(w io.Writer) {
			t := newTable("COMPONENT", "RESOURCE", "TYPE", "STATUS", "REFERENCE")
			for _, a := range artifacts {
				t.Row(a.Component+":"+a.Version, cmp.Or(a.Resource, "-"), cmp.Or(a.Type, "-"), cmp.Or(a.Status, "-"), cmp.Or(a.Reference, "-"))
			}
			t.Print(w)
		})
		if err == nil && !complete {
			return findingsf("the list is incomplete: %s", cmp.Or(q.trees[0].Problem, "a version was not found; name its namespace with --public-catalogs"))
		}
		return cmp.Or(err, unavailable(artifacts))
	})
	cmd.Flags().BoolVar(&check, "check", false, "Look for each artifact in the configured registry that serves its host")
	cmd.Flags().StringVar(&destination, "against", "", "Look for every artifact in this `REGISTRY` instead")
	return cmd
}

func (q *query) check(ctx context.Context, artifacts []inventory.Artifact, destination string) error {
	if destination != "" {
		r, err := q.connection.open(ctx, q.Environment, destination)
		if err != nil {
			return err
		}
		return inventory.CheckAt(ctx, artifacts, r)
	}
	if q.source != nil {
		return inventory.Check(ctx, artifacts, []inventory.Registry{*q.source})
	}
	if q.connection.passwordStdin {
		return errors.New("--password-stdin applies only to a registry on the command line: add --against, or use docker login")
	}
	namespaces := []string{q.namespace}
	for _, tree := range q.trees {
		if namespace, _, bound := strings.Cut(tree.Target, "/"); bound {
			namespaces = append(namespaces, namespace)
		}
	}
	objects, err := q.inventory.Registries(ctx, q.cluster, namespaces...)
	if err != nil {
		return err
	}
	registries, err := q.connection.openObjects(ctx, q.Environment, objects)
	if err != nil {
		return err
	}
	return inventory.Check(ctx, artifacts, registries)
}

// unavailable returns an error that counts the artifacts that a cluster might not get.
func unavailable(artifacts []inventory.Artifact) error {
	counts := map[inventory.Status]int{}
	for _, a := range artifacts {
		counts[a.Status]++
	}
	var parts []string
	count := func(status inventory.Status, meaning string) {
		if counts[status] > 0 {
			parts = append(parts, fmt.Sprintf("%d %s%s", counts[status], status, meaning))
		}
	}
	count(inventory.Missing, "")
	count(inventory.Unchecked, " (no configured registry serves the host)")
	count(inventory.Unservable, " (not stored as an OCI artifact)")
	if parts == nil {
		return nil
	}
	return findingsf("of %d artifacts: %s", len(artifacts), strings.Join(parts, ", "))
}
