package inventory

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	billingv1alpha1 "github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/lint"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
)

// apiObjects are catalog objects from a cluster or from manifests.
type apiObjects struct {
	components v1alpha1.ComponentList
	versions   v1alpha1.ComponentVersionList
	grants     v1alpha1.ReferenceGrantList
}

// AddNamespace reads a namespace and the public ones. A namespace that a lock refers to
// counts as public, so users rarely need to know the controller's setting.
func (in *Inventory) AddNamespace(ctx context.Context, cluster client.Reader, namespace string) error {
	in.Namespace = namespace
	if err := in.readNamespace(ctx, cluster, namespace); err != nil {
		return err
	}
	for _, ref := range in.Refs() {
		for _, used := range objects.Consumer(in.stored[ref]).Uses {
			if used.Namespace != namespace && !slices.Contains(in.objects.Public, used.Namespace) {
				in.objects.Public = append(in.objects.Public, used.Namespace)
			}
		}
	}
	for _, public := range in.objects.Public {
		if err := in.readNamespace(ctx, cluster, public); err != nil {
			return err
		}
	}
	return nil
}

func (in *Inventory) readNamespace(ctx context.Context, cluster client.Reader, namespace string) error {
	var o apiObjects
	for _, list := range []client.ObjectList{&o.components, &o.versions, &o.grants} {
		if err := cluster.List(ctx, list, client.InNamespace(namespace)); err != nil {
			return fmt.Errorf("cannot read the catalog in namespace %s: %w", namespace, err)
		}
	}
	for i := range o.versions.Items {
		in.stored[objects.Ref(&o.versions.Items[i])] = &o.versions.Items[i]
	}
	in.addObjects(&o)
	return nil
}

func (in *Inventory) addObjects(o *apiObjects) {
	keys := objects.NewKeys(o.components.Items)
	components := map[catalog.Ref]v1alpha1.ComponentSpec{}
	for _, c := range o.components.Items {
		components[objects.Ref(&c)] = c.Spec
		in.objects.Components = append(in.objects.Components, snapshot.Component{Namespace: c.Namespace, Key: keys[objects.Ref(&c)]})
	}
	in.objects.Grants = append(in.objects.Grants, objects.Grants(o.grants.Items)...)
	for i := range o.versions.Items {
		cv := &o.versions.Items[i]
		in.add(keys.Version(cv), objectArtifacts(cv, components[catalog.Ref{Namespace: cv.Namespace, Name: cv.Spec.ComponentRef.Name}]))
		if reason := cv.Annotations[v1alpha1.AnnotationUnrenderable]; reason != "" {
			in.problems = append(in.problems, lint.FromProblem(keys.Of(cv)+":"+cv.Spec.Tag, problem.Reason(reason), "it cannot be rendered: "+reason)...)
		}
	}
}

func objectArtifacts(cv *v1alpha1.ComponentVersion, component v1alpha1.ComponentSpec) (artifacts []Artifact) {
	if subPath, ok := strings.CutSuffix(component.Repository, component.ComponentName); ok && component.Registry != "" && component.ComponentName != "" {
		repository := ocm.Repository{SubPath: strings.Trim(subPath, "/"), Component: component.ComponentName}
		artifacts = append(artifacts, descriptorArtifact(component.Registry, repository, cv.Spec.Tag, cv.Spec.ManifestDigest))
	}
	for _, name := range slices.Sorted(maps.Keys(cv.Spec.Resources)) {
		r := cv.Spec.Resources[name]
		image, err := ocm.ParseImage(r.Repository)
		if err != nil {
			r.Access = v1alpha1.AccessExternal
		}
		tag, digest, _ := strings.Cut(r.Tag, "@")
		image.Tag = tag
		image.Digest = cmp.Or(r.Digest, digest)
		entrypoint := cv.Spec.Entrypoint != nil && cv.Spec.Entrypoint.ResourceName == name
		artifacts = append(artifacts, resourceArtifact(name, r.Type, r.Access, image, entrypoint)...)
	}
	return artifacts
}

// Registries returns the Registry objects of the namespaces read so far, and those of
// further namespaces that the user may read.
func (in *Inventory) Registries(ctx context.Context, cluster client.Reader, further ...string) (all []v1alpha1.Registry, _ error) {
	seen := map[string]bool{}
	for _, namespace := range slices.Concat([]string{in.Namespace}, in.objects.Public, further) {
		if seen[namespace] {
			continue
		}
		var list v1alpha1.RegistryList
		if err := cluster.List(ctx, &list, client.InNamespace(namespace)); err != nil && (namespace == in.Namespace || !apierrors.IsForbidden(err)) {
			return nil, fmt.Errorf("cannot list Registries: %w", err)
		}
		seen[namespace] = true
		all = append(all, list.Items...)
	}
	return all, nil
}

// AddProblems adds what discovery has reported about the namespace's descriptors.
func (in *Inventory) AddProblems(registries []v1alpha1.Registry) {
	for _, r := range registries {
		if r.Namespace != in.Namespace {
			continue
		}
		if c := meta.FindStatusCondition(r.Status.Conditions, v1alpha1.TypeReachable); c != nil && c.Status == metav1.ConditionFalse {
			in.problems = append(in.problems, lint.RegistryFailed.Finding("Registry "+r.Name, c.Reason+": "+c.Message))
		}
		if hidden := int(r.Status.ProblemCount) - len(r.Status.Problems); hidden > 0 {
			in.problems = append(in.problems, lint.NotChecked.Finding("Registry "+r.Name, fmt.Sprintf("its status omits %d problems; lint the registry itself", hidden)))
		}
		for _, p := range r.Status.Problems {
			if reason := problem.Reason(p.Reason); reason.RequestFailed() {
				in.problems = append(in.problems, lint.NotChecked.Finding("Registry "+r.Name, p.Message))
			} else {
				in.problems = append(in.problems, lint.FromProblem(p.Component+":"+p.Version, reason, p.Message)...)
			}
		}
	}
}

// AddOfferings reads the Offerings of all namespaces, if billing is installed.
func (in *Inventory) AddOfferings(ctx context.Context, cluster client.Reader) error {
	var list billingv1alpha1.OfferingList
	if err := cluster.List(ctx, &list); apierrors.IsForbidden(err) {
		in.problems = append(in.problems, lint.NotChecked.Finding("Offerings", "the comparison needs permission to list Offerings in all namespaces"))
	} else if err != nil && !meta.IsNoMatchError(err) {
		return fmt.Errorf("cannot list Offerings: %w", err)
	}
	for i := range list.Items {
		in.addOffering(&list.Items[i])
	}
	return nil
}

func (in *Inventory) addOffering(obj *billingv1alpha1.Offering) {
	o := lint.Offering{Ref: objects.Ref(obj), Component: obj.Annotations[lint.ComponentAnnotation]}
	if obj.Spec.Compatibility != nil {
		for _, required := range obj.Spec.Compatibility.RequiredOfferings {
			o.Required = append(o.Required, catalog.Ref{Namespace: cmp.Or(required.Namespace, obj.Namespace), Name: required.Name})
		}
	}
	in.offerings = append(in.offerings, o)
}
