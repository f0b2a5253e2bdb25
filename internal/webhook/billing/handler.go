package billing

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// checkTimeout is shorter than the webhook's timeoutSeconds, so that users see the
// cause of a timeout instead of a generic API server error.
const checkTimeout = 8 * time.Second

// A denial is the reason for rejecting a request. The zero value admits it.
type denial struct{ reason, message string }

// A check validates a request. An error means that validation could not complete.
type check func(context.Context, admission.Request) (denial, error)

// A handler validates one resource. It admits operations that have no check,
// regardless of the webhook configuration, so updates never depend on a read.
type handler struct {
	resource string
	checks   map[admissionv1.Operation]check
}

// Handle validates a request. It has no side effects, so dry runs need no special
// handling.
func (h *handler) Handle(ctx context.Context, req admission.Request) admission.Response {
	if req.Resource.Group != v1alpha1.GroupVersion.Group || req.Resource.Resource != h.resource {
		return deny(http.StatusBadRequest, denial{string(metav1.StatusReasonBadRequest), fmt.Sprintf(
			"this webhook validates %s.%s only, not %s.%s: correct the webhook configuration",
			h.resource, v1alpha1.GroupVersion.Group, req.Resource.Resource, req.Resource.Group)})
	}
	check := h.checks[req.Operation]
	if check == nil || req.SubResource != "" {
		return admission.Allowed("")
	}

	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	found, err := check(ctx, req)
	switch {
	case err != nil:
		ctrl.LoggerFrom(ctx).Info("cannot validate request, rejecting it", "operation", req.Operation, "error", err.Error())
		return deny(http.StatusInternalServerError, denial{v1alpha1.ReasonValidationError, err.Error()})
	case found != denial{}:
		return deny(http.StatusForbidden, found)
	}
	return admitWithWarnings(ctx, req)
}

// deny builds a rejection. The message repeats the reason because clients
// display only the message.
func deny(code int32, o denial) admission.Response {
	return admission.Response{AdmissionResponse: admissionv1.AdmissionResponse{Result: &metav1.Status{
		Status:  metav1.StatusFailure,
		Code:    code,
		Reason:  metav1.StatusReason(o.reason),
		Message: o.reason + ": " + o.message,
	}}}
}

// decode unmarshals the request's object. The object's name and namespace take
// precedence, because a DeleteCollection request has no name.
func decode(raw runtime.RawExtension, req admission.Request, into client.Object) error {
	if err := json.Unmarshal(raw.Raw, into); err != nil {
		return errors.Wrap(err, "cannot read the object of the request")
	}
	if into.GetNamespace() == "" {
		into.SetNamespace(req.Namespace)
	}
	if into.GetName() == "" {
		into.SetName(req.Name)
	}
	if into.GetNamespace() == "" || into.GetName() == "" {
		return errors.New("cannot determine the name and namespace of the object")
	}
	return nil
}
