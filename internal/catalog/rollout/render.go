package rollout

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/charts"
	"github.com/provider-finops/provider-finops/internal/catalog/discovery"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/registries"
	"github.com/provider-finops/provider-finops/internal/clients/oci"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/images"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	"github.com/provider-finops/provider-finops/internal/core/catalog/render"
	"github.com/provider-finops/provider-finops/internal/core/catalog/values"
)

// ReasonNotGranted means that an input asks for something that its Target may not use.
const ReasonNotGranted problem.Reason = v1alpha1.ReasonNotGranted

// unpacking lets one rendering at a time expand its content, to bound the memory of the
// process. It is released during requests, so that a slow registry blocks no other.
var unpacking sync.Mutex

// A Renderer renders inputs from the registries that a Target may use.
type Renderer struct {
	Reader     client.Reader
	Registries *registries.Pool
	// Charts is nil to leave charts unchecked.
	Charts              charts.Inspector
	RequireSignedLabels bool
}

// Render renders an input of a ComponentVersion. Users can write inputs, so that version
// decides from where the content is read. An error can wrap charts.ErrTimeout.
func (r Renderer) Render(ctx context.Context, target *v1alpha1.Target, version catalog.Ref, in render.Input) (*render.Output, error) {
	s := source{Renderer: r, target: target, version: version, in: in}
	fetch := func(digest string, limit int64, isManifest bool) ([]byte, error) {
		defer unlocked()()
		registry, repository, err := s.entrypoint(ctx)
		if err != nil {
			return nil, err
		}
		if isManifest {
			manifest, err := registry.Manifest(ctx, repository, digest)
			return manifest.Data, err
		}
		return registry.Blob(ctx, repository, digest, limit)
	}
	from := render.Source{
		Manifests: func(digest string, limit int64) ([]byte, error) { return fetch(digest, limit, true) },
		Blobs:     func(digest string, limit int64) ([]byte, error) { return fetch(digest, limit, false) },
		Template: func() (string, values.Data, error) {
			defer unlocked()()
			return s.template(ctx)
		},
	}
	if in.Renderer == render.FirstRenderer {
		cv, err := Find[v1alpha1.ComponentVersion](ctx, r.Reader, version)
		if err != nil {
			return nil, problem.From(err)
		}
		if cv != nil {
			from.Declared = locatedImages(in, cv)
		}
	}
	var timeout error
	if r.Charts != nil {
		from.Inspect = func(chart images.Chart) (images.Report, error) {
			defer unlocked()()
			report, err := r.Charts(ctx, chart)
			if errors.Is(err, charts.ErrTimeout) {
				timeout = charts.ErrTimeout
			} else if err != nil {
				err = problem.From(err) // Not the input's fault, so it is retried soon.
			}
			return report, err
		}
	}
	unpacking.Lock()
	defer unpacking.Unlock()
	out, err := render.Render(in, from)
	return out, errors.Join(err, timeout)
}

func unlocked() (relock func()) {
	unpacking.Unlock()
	return unpacking.Lock
}

type source struct {
	Renderer

	target  *v1alpha1.Target
	version catalog.Ref
	in      render.Input
}

// open returns the location and the client of the resource that pick names.
func (s source) open(ctx context.Context, pick func(*v1alpha1.ComponentVersion) string) (*oci.Client, ocm.Image, error) {
	cv, err := Find[v1alpha1.ComponentVersion](ctx, s.Reader, s.version)
	if err != nil {
		return nil, ocm.Image{}, problem.From(err)
	}
	if cv == nil || cv.Spec.Entrypoint == nil {
		return nil, ocm.Image{}, problem.New(problem.NotFound, "ComponentVersion %s does not exist or has no entrypoint", s.version)
	}
	location, err := Locate(ctx, s.Reader, s.target, cv, pick(cv))
	if err != nil {
		return nil, ocm.Image{}, problem.New(ReasonNotGranted, "%v", err)
	}
	registry, err := s.Registries.Client(ctx, location.Registry)
	if err != nil {
		return nil, ocm.Image{}, problem.From(err)
	}
	return registry, location.Image, nil
}

// entrypoint returns the client and the repository from which the entrypoint is read.
func (s source) entrypoint(ctx context.Context) (*oci.Client, string, error) {
	registry, want, err := s.open(ctx, func(cv *v1alpha1.ComponentVersion) string { return cv.Spec.Entrypoint.ResourceName })
	if err != nil {
		return nil, "", err
	}
	got, _ := s.in.Entrypoint.Location()
	if got.Host != want.Host || got.Repository != want.Repository || want.Digest != "" && got.Digest != want.Digest {
		return nil, "", problem.New(ReasonNotGranted, "spec.input.entrypoint must be the entrypoint of ComponentVersion %s", s.version)
	}
	return registry, want.Repository, nil
}

// template reads the descriptor again, because a ComponentVersion has only the output.
func (s source) template(ctx context.Context) (string, values.Data, error) {
	current := false
	registry, blob, err := s.open(ctx, func(cv *v1alpha1.ComponentVersion) string {
		current = cv.Spec.ManifestDigest == s.in.ManifestDigest
		name, _ := ownRepository(cv)
		return name
	})
	if err != nil {
		return "", values.Data{}, err
	}
	if !current {
		return "", values.Data{}, problem.New(ReasonNotGranted, "spec.input.manifestDigest must be that of ComponentVersion %s", s.version)
	}
	repository, _ := ocm.ParseRepository(blob.Repository)
	tagged, err := registry.Manifest(ctx, blob.Repository, s.in.ManifestDigest)
	if err != nil {
		return "", values.Data{}, err
	}
	from := discovery.Source(ctx, registry, blob.Repository)
	stored, err := ocm.Unpack(repository, ocm.Tag(s.in.Version), tagged.Data, from.Manifests, from.Blobs)
	if err != nil {
		return "", values.Data{}, err
	}
	return discovery.Template(ctx, registry, stored, entry.Options{Host: blob.Host, RequireSignedLabels: s.RequireSignedLabels}, s.in.Entrypoint.Resource)
}

// ownRepository returns the repository of a discovered version's descriptor, and the name
// of a local blob in it. The name is empty if there is none.
func ownRepository(cv *v1alpha1.ComponentVersion) (resource string, _ ocm.Repository) {
	for _, name := range slices.Sorted(maps.Keys(cv.Spec.Resources)) {
		if r := cv.Spec.Resources[name]; r.Access == v1alpha1.AccessLocalBlob && objects.Discovered(cv) {
			image, _ := imageOf(r)
			if repository, ok := ocm.ParseRepository(image.Repository); ok {
				return name, repository
			}
		}
	}
	return "", ocm.Repository{}
}
