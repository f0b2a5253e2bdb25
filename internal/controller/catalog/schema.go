package catalog

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
)

// requiredFields are those that the CRDs of earlier releases prune. Without the renderer of
// a published node, its Helm release would get another name and be reinstalled.
var requiredFields = []string{"Release.status.targets.warnings", "RenderTask.status.images", "Target.status.index.nodes.renderer"}

// A schema is the part of an OpenAPI schema that lists fields.
type schema struct {
	Properties map[string]*schema `json:"properties"`
	Items      *schema            `json:"items"`
}

func (s *schema) has(path []string) bool {
	switch {
	case s == nil || len(path) == 0:
		return s != nil
	case s.Items != nil:
		return s.Items.has(path)
	}
	return s.Properties[path[0]].has(path[1:])
}

// missingFields returns the required fields that are not served. It reads the OpenAPI
// document, which, unlike a CRD, needs no permission.
func missingFields(ctx context.Context, c rest.Interface) ([]string, error) {
	var document struct {
		Components struct {
			Schemas map[string]*schema `json:"schemas"`
		} `json:"components"`
	}
	body, err := c.Get().AbsPath("openapi/v3/apis", v1alpha1.GroupVersion.String()).
		SetHeader("Accept", "application/json").Timeout(requestTimeout).DoRaw(ctx)
	if kerrors.IsNotFound(err) { // It is published shortly after the kinds.
		return slices.Clone(requiredFields), nil
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read the OpenAPI document of %s: %w", v1alpha1.GroupVersion, err)
	}
	if err := json.Unmarshal(body, &document); err != nil {
		return nil, fmt.Errorf("cannot read the OpenAPI document of %s: %w", v1alpha1.GroupVersion, err)
	}

	return slices.DeleteFunc(slices.Clone(requiredFields), func(field string) bool {
		path := strings.Split(field, ".")
		return document.Components.Schemas["cloud.opendefense.solar.v1alpha1."+path[0]].has(path[1:])
	}), nil
}
