package catalog

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/core/catalog/index"
)

func bootstrapCommand(o *options) *cobra.Command {
	return &cobra.Command{
		Use:     "bootstrap NAME",
		Short:   "Print the two Flux objects that make a cluster follow a Target",
		Example: "  solarctl target bootstrap edge-1 -n clusters | kubectl --context edge-1 apply -f -",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			target, registry, err := o.readTarget(cmd.Context(), args[0])
			if err != nil {
				return err
			}
			text := index.Bootstrap(objects.Ref(target), registry.Spec.Hostname, objects.RenderPrefix(registry), target.Spec.FluxNamespace, objects.Access(registry))
			if o.output != outputJSON {
				_, err = o.Stdout.Write(text)
				return err
			}
			documents := strings.Split(string(text), "\n---\n")
			items := make([]any, len(documents))
			for i, document := range documents {
				if err := yaml.Unmarshal([]byte(document), &items[i]); err != nil {
					return err
				}
			}
			return o.print(object{"apiVersion": "v1", "kind": "List", "items": items}, nil)
		},
	}
}

// readTarget returns a Target and the Registry that it publishes to.
func (o *options) readTarget(ctx context.Context, name string) (*v1alpha1.Target, *v1alpha1.Registry, error) {
	if err := o.connect(); err != nil {
		return nil, nil, err
	}
	target := &v1alpha1.Target{}
	registry := &v1alpha1.Registry{}
	if err := o.cluster.Get(ctx, client.ObjectKey{Namespace: o.namespace, Name: name}, target); err != nil {
		return nil, nil, fmt.Errorf("cannot read Target %s/%s: %w", o.namespace, name, err)
	}
	ref := objects.Resolve(target.Spec.RenderRegistryRef, target.Namespace)
	if err := o.cluster.Get(ctx, objects.Key(ref), registry); err != nil {
		return nil, nil, fmt.Errorf("cannot read Registry %s, which spec.renderRegistryRef names: %w", ref, err)
	}
	return target, registry, nil
}
