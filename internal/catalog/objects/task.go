package objects

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/catalog/artifact"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/images"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/render"
)

// TaskFinalizer keeps a RenderTask until its artifact is deleted.
const TaskFinalizer = v1alpha1.Group + "/rendertask-finalizer"

// maxInputBytes keeps a RenderTask below the size limit of the API server.
const maxInputBytes = 1 << 20

// TaskRequest describes one installation of a component on a Target.
type TaskRequest struct {
	Target *v1alpha1.Target
	// Registry is the Target's render registry.
	Registry *v1alpha1.Registry
	Version  *v1alpha1.ComponentVersion
	// Component is the component's OCM name or, if it has none, the name of its object.
	Component string
	// Instance is the namespace/name of the Release, and Values its JSON values. Both
	// are empty for a dependency that has no Release of its own.
	Instance string
	Values   []byte
	// Resources locates the entrypoint and the images, by resource name.
	Resources map[string]Location
	// Images are the OCI resources other than the entrypoint.
	Images images.Set
	// ReleaseName names the Helm release. Templated is true if the values template can be
	// read from the component's descriptor.
	ReleaseName string
	Templated   bool
	// FirstRenderer asks for the input of render.FirstRenderer.
	FirstRenderer bool
}

// Location says from where a resource is pulled.
type Location struct {
	Image ocm.Image
	// Registry is nil if none is bound for the host.
	Registry *v1alpha1.Registry
}

func (l Location) reference() string {
	name := l.Image.Host + "/" + l.Image.Repository
	switch {
	case l.Image.Digest != "":
		return name + "@" + l.Image.Digest
	case l.Image.Tag != "":
		return name + ":" + l.Image.Tag
	}
	return name
}

// NewTask returns the RenderTask for a request. Equal requests give equal names. It
// fails if the component has no entrypoint or the input is too large.
func NewTask(r TaskRequest) (*v1alpha1.RenderTask, error) {
	in, err := r.input()
	if err != nil {
		return nil, err
	}
	input, hash, err := in.Canonical()
	if err != nil {
		return nil, err
	}
	if len(input) > maxInputBytes {
		return nil, fmt.Errorf("the values and user data exceed the limit of %d bytes", maxInputBytes)
	}
	target := r.Target
	task := &v1alpha1.RenderTask{
		ObjectMeta: metav1.ObjectMeta{
			Namespace:  target.Namespace,
			Labels:     map[string]string{v1alpha1.LabelTarget: labelValue(target.Name), v1alpha1.LabelComponent: labelValue(r.Version.Spec.ComponentRef.Name)},
			Finalizers: []string{TaskFinalizer}, // Saves the controller a write.
			OwnerReferences: []metav1.OwnerReference{{
				APIVersion: v1alpha1.GroupVersion.String(), Kind: "Target", Name: target.Name, UID: target.UID, Controller: new(true),
			}},
		},
		Spec: v1alpha1.RenderTaskSpec{
			ComponentVersionRef: Reference(Ref(r.Version), target.Namespace),
			TargetRef:           v1alpha1.ObjectReference{Name: target.Name},
			Instance:            r.Instance,
			Input:               runtime.RawExtension{Raw: input},
			InputHash:           hash,
			BaseURL:             r.Registry.Spec.Hostname,
			RenderPrefix:        RenderPrefix(r.Registry),
			Repository:          render.Repository(RenderPrefix(r.Registry), Ref(target), r.Component),
			Tag:                 render.Tag(hash),
			OwnerKind:           "Target",
			OwnerName:           target.Name,
			OwnerNamespace:      target.Namespace,
		},
	}
	task.Name = Identity(task).TaskName(in, hash)
	return task, nil
}

// Identity returns what distinguishes a task from others with the same input.
func Identity(task *v1alpha1.RenderTask) render.Identity {
	return render.Identity{
		Target:           Resolve(task.Spec.TargetRef, task.Namespace),
		ComponentVersion: Resolve(task.Spec.ComponentVersionRef, task.Namespace),
		Instance:         task.Spec.Instance,
		Host:             task.Spec.BaseURL,
		Prefix:           task.Spec.RenderPrefix,
	}
}

// Access returns the settings with which a cluster pulls from a registry.
func Access(registry *v1alpha1.Registry) artifact.Access {
	access := artifact.Access{Insecure: registry.Spec.PlainHTTP, PullSecret: registry.Spec.TargetPullSecretName, CertSecret: registry.Spec.TargetCertSecretName}
	if registry.Spec.TargetProvider != "generic" { // Stating the default must render nothing again.
		access.Provider = registry.Spec.TargetProvider
	}
	return access
}

// RenderPrefix returns the path of a registry's rendered artifacts, or "" for the default.
func RenderPrefix(registry *v1alpha1.Registry) string {
	if registry.Spec.RenderPrefix == render.DefaultPrefix {
		return ""
	}
	return registry.Spec.RenderPrefix
}

func (r TaskRequest) input() (render.Input, error) {
	spec := r.Version.Spec
	if spec.Entrypoint == nil || spec.Entrypoint.ResourceName == "" {
		return render.Input{}, fmt.Errorf("%s %s has no entrypoint", r.Component, spec.Tag)
	}
	name := spec.Entrypoint.ResourceName
	resource := spec.Resources[name]
	location := r.Resources[name]
	in := render.Input{
		Renderer: render.Renderer, Component: r.Component, Version: spec.Tag, ManifestDigest: spec.ManifestDigest,
		Values: r.Values, Userdata: r.Target.Spec.Userdata.Raw,
		Entrypoint: render.Entrypoint{
			Type: entry.EntrypointType(spec.Entrypoint.Type), Resource: name, Reference: location.reference(),
			MediaType: resource.MediaType, LocalBlob: resource.Access == v1alpha1.AccessLocalBlob,
		},
	}
	if in.Entrypoint.Type == entry.Helm {
		in.Helm = r.helm(resource, location)
	}
	if !r.FirstRenderer {
		in.Declared = r.Images
		return in, nil
	}
	in.Renderer = render.FirstRenderer
	in.Images = map[string]string{}
	for key, image := range r.Resources {
		if kind := spec.Resources[key].Type; key != name && (kind == "ociImage" || kind == "ociArtifact" || kind == "") {
			in.Images[key] = image.reference()
		}
	}
	return in, nil
}

func (r TaskRequest) helm(chart v1alpha1.ResourceAccess, location Location) render.Helm {
	helm := render.Helm{Access: artifact.Access{Insecure: chart.Insecure}}
	if chart.Access == v1alpha1.AccessLocalBlob {
		helm.Access = Access(r.Registry)
		helm.Repository = r.Registry.Spec.Hostname + "/" + render.ChartRepository(RenderPrefix(r.Registry), Ref(r.Target), r.Component)
	} else if location.Registry != nil {
		helm.Access = Access(location.Registry)
	}
	if chart.Helm != nil && chart.Helm.ValuesTemplate != nil {
		helm.ValuesTemplate = *chart.Helm.ValuesTemplate
	}
	if r.FirstRenderer {
		return helm
	}
	helm.ReleaseName = r.ReleaseName
	helm.Unbound = location.Registry == nil && chart.Access != v1alpha1.AccessLocalBlob
	if r.Templated && helm.ValuesTemplate != "" {
		helm.Templated = true
		helm.ValuesTemplate = ""
	}
	return helm
}

// labelValue shortens a name that is too long for a label.
func labelValue(name string) string {
	if len(validation.IsValidLabelValue(name)) > 0 {
		return artifact.Name(name)
	}
	return name
}
