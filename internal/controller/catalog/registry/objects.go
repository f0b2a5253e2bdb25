package registry

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
)

// specOf returns the fields of a ComponentVersion that come from its component descriptor.
func specOf(e *entry.Entry) v1alpha1.ComponentVersionSpec {
	spec := v1alpha1.ComponentVersionSpec{
		ComponentRef: v1alpha1.LocalObjectReference{Name: entry.ComponentObjectName(e.Component)},
		Tag:          e.Version, ManifestDigest: e.ManifestDigest, Layer: v1alpha1.ComponentLayer(e.Layer),
		Resources: make(map[string]v1alpha1.ResourceAccess, len(e.Resources)),
	}
	for key, r := range e.Resources {
		spec.Resources[key] = resourceOf(r)
	}
	if e.Entrypoint.Resource != "" {
		spec.Entrypoint = &v1alpha1.Entrypoint{ResourceName: e.Entrypoint.Resource, Type: v1alpha1.EntrypointType(e.Entrypoint.Type)}
	}
	for _, d := range e.Dependencies {
		spec.Dependencies = append(spec.Dependencies, v1alpha1.ComponentDependency{
			Name: d.Name, ComponentRef: v1alpha1.LocalObjectReference{Name: entry.ComponentObjectName(d.Component)}, ComponentName: d.Component,
			Version: d.Requirement, ReferencedVersion: d.ReferencedVersion, ClusterWide: d.ClusterWide,
		})
	}
	return spec
}

func resourceOf(r entry.Resource) v1alpha1.ResourceAccess {
	access := v1alpha1.ResourceAccess{
		Repository: path.Join(r.Host, r.Repository), Insecure: r.Insecure, Tag: r.Tag, Digest: r.Digest,
		Type: r.Type, MediaType: r.MediaType, Access: v1alpha1.AccessType(r.Access),
	}
	if r.Access == entry.OCI && r.Tag == "" && r.Digest != "" {
		access.Tag = "@" + r.Digest
	}
	helm := v1alpha1.HelmResourceMetadata{Name: r.Chart.Name, Description: r.Chart.Description, Version: r.Chart.Version, AppVersion: r.Chart.AppVersion}
	if r.Values != "" {
		helm.ValuesTemplate = &r.Values
	}
	if helm != (v1alpha1.HelmResourceMetadata{}) {
		access.Helm = &helm
	}
	return access
}

// descriptorFields returns spec without the fields that specOf does not set.
func descriptorFields(spec v1alpha1.ComponentVersionSpec) v1alpha1.ComponentVersionSpec {
	spec.RegistryRef = nil
	spec.Lock = nil
	spec.UpdatePolicy = ""
	spec.Dependencies = slices.Clone(spec.Dependencies)
	for i := range spec.Dependencies {
		spec.Dependencies[i].ComponentVersionRef = nil
	}
	return spec
}

// merge sets discovery's fields on cv. It keeps those of users and of the lock
// controller, which chooses the versions of dependencies.
func (p *pass) merge(cv *v1alpha1.ComponentVersion, e *entry.Entry) error {
	old := cv.Spec
	cv.Spec = specOf(e)
	cv.Spec.RegistryRef = &v1alpha1.ObjectReference{Name: p.registry.Name}
	cv.Spec.Lock = old.Lock
	cv.Spec.UpdatePolicy = old.UpdatePolicy
	for i, d := range cv.Spec.Dependencies {
		for _, before := range old.Dependencies {
			if before.Name == d.Name && before.ComponentRef == d.ComponentRef {
				cv.Spec.Dependencies[i].ComponentVersionRef = before.ComponentVersionRef
			}
		}
	}
	for key, value := range e.Labels(p.registry.Name) {
		metav1.SetMetaDataLabel(&cv.ObjectMeta, key, value)
	}
	metav1.SetMetaDataAnnotation(&cv.ObjectMeta, v1alpha1.AnnotationOrigin, v1alpha1.OriginDiscovery)
	delete(cv.Annotations, v1alpha1.AnnotationUnrenderable)
	if e.Unrenderable != "" {
		cv.Annotations[v1alpha1.AnnotationUnrenderable] = string(e.Unrenderable)
	}
	delete(cv.Annotations, v1alpha1.AnnotationUndeployed)
	if len(e.Undeployed) > 0 {
		cv.Annotations[v1alpha1.AnnotationUndeployed] = fmt.Sprintf("%.4096s", strings.Join(e.Undeployed, ", "))
	}
	return p.storeRecord(cv, e)
}

func (p *pass) componentSpec(e *entry.Entry) v1alpha1.ComponentSpec {
	spec := v1alpha1.ComponentSpec{
		ComponentName: e.Component, Scheme: "https", Registry: p.registry.Spec.Hostname,
		Repository: path.Join(e.SubPath, e.Component), RegistryRef: &v1alpha1.ObjectReference{Name: p.registry.Name},
	}
	if p.registry.Spec.PlainHTTP {
		spec.Scheme = "http"
	}
	return spec
}

func removed(cv *v1alpha1.ComponentVersion) bool {
	return meta.IsStatusConditionFalse(cv.Status.Conditions, v1alpha1.TypeSourceAvailable)
}
