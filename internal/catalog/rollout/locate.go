package rollout

import (
	"context"
	"errors"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
)

// Locate returns from where a resource of cv may be read for target. It fails if no
// Registry that they may use serves the resource. It does not contact the registry.
func Locate(ctx context.Context, reader client.Reader, target *v1alpha1.Target, cv *v1alpha1.ComponentVersion, resource string) (objects.Location, error) {
	bound, err := boundRegistries(ctx, reader, target)
	if err != nil {
		return objects.Location{}, err
	}
	sources, err := sourceRegistries(ctx, reader, cv)
	if err != nil {
		return objects.Location{}, err
	}
	location, finding := (&Gate{Strict: true}).locate(cv.Spec.Resources[resource], bound.pull, sources)
	if finding.Reason != "" {
		return location, errors.New(finding.Message)
	}
	return location, nil
}
