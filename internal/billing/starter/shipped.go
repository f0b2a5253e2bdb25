// Package starter supplies the defaults of kubectl finops preview: it finds a cluster's Prometheus,
// adapts the manifests of examples/starter to its metrics, and writes matching chart values.
package starter

import (
	"fmt"

	providerfinops "github.com/provider-finops/provider-finops"
	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/kube/manifest"
)

// shipped holds the embedded manifests.
type shipped struct {
	cpu, memory, storage, gpu v1alpha1.CustomMeter
	prices                    v1alpha1.PriceBook

	// The meters of plain use, from the series of pods' own cgroups and from those of containers.
	podCPU, podMemory, containerCPU, containerMemory v1alpha1.CustomMeter
}

func readShipped() (*shipped, error) {
	s := &shipped{}
	for file, into := range map[string][]*v1alpha1.CustomMeter{
		"starter/10-meters.yaml":        {&s.cpu, &s.memory, &s.storage, &s.gpu},
		"meters/cpu.yaml":               {&s.podCPU},
		"meters/memory.yaml":            {&s.podMemory},
		"meters/containers/cpu.yaml":    {&s.containerCPU},
		"meters/containers/memory.yaml": {&s.containerMemory},
	} {
		if err := readExample(file, into...); err != nil {
			return nil, err
		}
	}
	return s, readExample("starter/20-prices.yaml", &s.prices)
}

// readExample decodes the documents of a file in examples, in their order.
func readExample[T any](file string, into ...*T) error {
	text, err := providerfinops.Starter.ReadFile("examples/" + file)
	if err != nil {
		return err
	}
	documents, err := manifest.Read[T](text, manifest.Strict)
	if err != nil {
		return fmt.Errorf("cannot read the embedded %s: %w", file, err)
	}
	if len(documents) != len(into) {
		return fmt.Errorf("the embedded %s has %d documents, not %d", file, len(documents), len(into))
	}
	for i, document := range documents {
		*into[i] = document
	}
	return nil
}
