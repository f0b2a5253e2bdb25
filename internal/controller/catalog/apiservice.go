package catalog

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
)

var errForeignAPI = errors.New("another API server owns the catalog's API group")

// checkAPIService returns errForeignAPI if requests for the catalog's kinds go to an
// aggregated API server, such as that of the SolAr project. The controllers would
// otherwise change that server's objects.
//
// Only spec.service tells: Kubernetes also creates an APIService for CRDs, and
// marks them Established even if another server gets their requests.
func checkAPIService(ctx context.Context, c rest.Interface) error {
	name := v1alpha1.GroupVersion.Version + "." + v1alpha1.GroupVersion.Group
	var apiService struct {
		Spec struct {
			Service *struct {
				Namespace string `json:"namespace"`
				Name      string `json:"name"`
			} `json:"service"`
		} `json:"spec"`
	}
	body, err := c.Get().AbsPath("apis/apiregistration.k8s.io/v1/apiservices", name).
		SetHeader("Accept", "application/json").Timeout(requestTimeout).DoRaw(ctx)
	switch {
	case kerrors.IsNotFound(err):
		return nil
	case kerrors.IsForbidden(err):
		return fmt.Errorf("RBAC denies reading APIService %s: bind ClusterRole solar-catalog-controller to the controller's ServiceAccount", name)
	case err != nil:
		return fmt.Errorf("cannot read APIService %s: %w", name, err)
	}
	if err := json.Unmarshal(body, &apiService); err != nil {
		return fmt.Errorf("cannot read APIService %s: %w", name, err)
	}
	if service := apiService.Spec.Service; service != nil {
		return fmt.Errorf("%w: APIService %s points to Service %s/%s; uninstall the catalog, including its webhook configuration, or that server",
			errForeignAPI, name, service.Namespace, service.Name)
	}

	return nil
}
