// Package catalog implements the admission webhook that restricts who may release
// infrastructure components.
//
// RBAC cannot match on a ComponentVersion's spec.layer. The permission is therefore
// a verb on a resource that exists only in RBAC rules, and the webhook checks it
// with a SubjectAccessReview.
package catalog

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	admissionv1 "k8s.io/api/admission/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
)

// Path must match the ValidatingWebhookConfiguration.
const Path = "/validate-solar-opendefense-cloud-v1alpha1-layer"

// The permission to release infrastructure components.
const (
	verb     = "use"
	resource = "infrastructurecomponentversions"
)

// Settings configure the webhook.
type Settings struct {
	// RequireKnownLayer also requires the permission for a reference to a missing
	// object, which may later be created in the infrastructure layer.
	RequireKnownLayer bool
}

// Setup registers the webhook and its readiness check. It reads without a cache, so
// it sees a version that was just created, and works before the controllers start.
func Setup(mgr ctrl.Manager, s Settings) error {
	server := mgr.GetWebhookServer()
	server.Register(Path, &admission.Webhook{Handler: &handler{Settings: s, live: mgr.GetAPIReader(), reviews: mgr.GetClient()}})

	return mgr.AddReadyzCheck("webhooks", server.StartedChecker())
}

type handler struct {
	Settings

	live    client.Reader
	reviews client.Writer
}

// A version is the ComponentVersion that a request would release.
type version struct {
	key   client.ObjectKey        // Only the namespace is set if a Profile's Release is missing.
	layer v1alpha1.ComponentLayer // Empty if the version is missing.
}

// Handle implements admission.Handler.
func (h *handler) Handle(ctx context.Context, req admission.Request) admission.Response {
	admit := h.admitRelease
	if req.Kind.Kind == "Profile" {
		admit = h.admitProfile
	}
	switch denial, err := admit(ctx, req); {
	case err != nil:
		return admission.Errored(http.StatusInternalServerError, fmt.Errorf("cannot check the layer permission: %w", err))
	case denial != "":
		return admission.Denied(denial)
	}

	return admission.Allowed("")
}

func (h *handler) admitRelease(ctx context.Context, req admission.Request) (denial string, err error) {
	var release, old v1alpha1.Release
	if err := decode(req, &release, &old); err != nil {
		return "", err
	}
	key := versionKey(req.Namespace, &release)
	if req.Operation == admissionv1.Update && key == versionKey(req.Namespace, &old) {
		return "", nil
	}
	v, err := h.readVersion(ctx, key)
	if err != nil {
		return "", err
	}

	return h.authorize(ctx, req.UserInfo, v)
}

func (h *handler) admitProfile(ctx context.Context, req admission.Request) (denial string, err error) {
	var profile, old v1alpha1.Profile
	if err := decode(req, &profile, &old); err != nil {
		return "", err
	}
	if req.Operation == admissionv1.Update && profile.Spec.ReleaseRef == old.Spec.ReleaseRef {
		return "", nil
	}
	var release v1alpha1.Release
	err = h.live.Get(ctx, client.ObjectKey{Namespace: req.Namespace, Name: profile.Spec.ReleaseRef.Name}, &release)
	if client.IgnoreNotFound(err) != nil {
		return "", err
	}
	v := version{key: client.ObjectKey{Namespace: req.Namespace}}
	if err == nil { // The Release exists.
		v, err = h.readVersion(ctx, versionKey(req.Namespace, &release))
		if err != nil {
			return "", err
		}
	}
	if profile.Spec.Layer == v1alpha1.ComponentLayerInfrastructure {
		if v.layer == v1alpha1.ComponentLayerApplication {
			return fmt.Sprintf("spec.layer is infrastructure, but Release %q refers to an application component: set spec.layer to application", release.Name), nil
		}
		v.layer = v1alpha1.ComponentLayerInfrastructure
	}

	return h.authorize(ctx, req.UserInfo, v)
}

func (h *handler) readVersion(ctx context.Context, key client.ObjectKey) (version, error) {
	var cv v1alpha1.ComponentVersion
	if err := h.live.Get(ctx, key, &cv); err != nil {
		return version{key: key}, client.IgnoreNotFound(err)
	}

	return version{key: key, layer: cmp.Or(cv.Spec.Layer, v1alpha1.ComponentLayerApplication)}, nil
}

// authorize returns why the user may not release v, or an empty string.
func (h *handler) authorize(ctx context.Context, user authenticationv1.UserInfo, v version) (denial string, err error) {
	if v.layer == v1alpha1.ComponentLayerApplication || (v.layer == "" && !h.RequireKnownLayer) {
		return "", nil
	}
	review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
		User: user.Username, UID: user.UID, Groups: user.Groups, Extra: map[string]authorizationv1.ExtraValue{},
		ResourceAttributes: &authorizationv1.ResourceAttributes{
			Verb: verb, Group: v1alpha1.GroupVersion.Group, Resource: resource, Namespace: v.key.Namespace, Name: v.key.Name,
		},
	}}
	for name, values := range user.Extra {
		review.Spec.Extra[name] = authorizationv1.ExtraValue(values)
	}
	if err := h.reviews.Create(ctx, review); err != nil {
		return "", err
	}
	if review.Status.Allowed {
		return "", nil
	}
	denial = fmt.Sprintf("release of infrastructure component versions needs verb %q on %s in namespace %q", verb, resource, v.key.Namespace)
	if v.layer == "" {
		denial = "the layer is unknown until the referenced Release and ComponentVersion exist, and " + denial
	}

	return denial, nil
}

func versionKey(namespace string, r *v1alpha1.Release) client.ObjectKey {
	ref := r.Spec.ComponentVersionRef
	return client.ObjectKey{Namespace: cmp.Or(ref.Namespace, namespace), Name: ref.Name}
}

// decode leaves old unchanged unless the request is an update.
func decode(req admission.Request, obj, old client.Object) error {
	err := json.Unmarshal(req.Object.Raw, obj)
	if req.Operation == admissionv1.Update {
		err = errors.Join(err, json.Unmarshal(req.OldObject.Raw, old))
	}

	return err
}
