// Package legacyref implements --legacy-reference-namespaces: a reference without
// a namespace defaults to the namespace of the referring object. Older CRDs
// accepted such references, and users cannot fix them because they are immutable.
//
// References are completed in memory whenever an object arrives from the cache,
// an API read or a write response. They are marked with
// [v1alpha1.ObjectReference].Inferred, so that the Ready condition can list them.
//
// Completed references are never stored, because the provider does not write the
// spec. It uses the status subresource and patches finalizers.
package legacyref

import (
	"context"
	"strconv"
	"strings"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	toolscache "k8s.io/client-go/tools/cache"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// selectors lists the field selectors that would miss completed references,
// because the API server sees only the stored value.
var selectors = []string{"spec.offeringRef.namespace", "spec.parent.subscriptionRef.namespace"}

// Complete fills in missing reference namespaces in an object or a list.
func Complete(o runtime.Object) {
	switch o := o.(type) {
	case *v1alpha1.Subscription:
		completeSubscription(o)
	case *v1alpha1.SubscriptionList:
		for i := range o.Items {
			completeSubscription(&o.Items[i])
		}
	case *v1alpha1.Offering:
		completeOffering(o)
	case *v1alpha1.OfferingList:
		for i := range o.Items {
			completeOffering(&o.Items[i])
		}
	}
}

func completeSubscription(s *v1alpha1.Subscription) {
	complete(&s.Spec.OfferingRef, s.Namespace)
	if s.Spec.Parent != nil {
		complete(&s.Spec.Parent.SubscriptionRef, s.Namespace)
	}
}

func completeOffering(o *v1alpha1.Offering) {
	if o.Spec.Compatibility == nil {
		return
	}
	for i := range o.Spec.Compatibility.RequiredOfferings {
		complete(&o.Spec.Compatibility.RequiredOfferings[i], o.Namespace)
	}
}

func complete(r *v1alpha1.ObjectReference, referrer string) {
	if r.Namespace == "" && r.Name != "" {
		r.Namespace = referrer
		r.Inferred = true
	}
}

// Note describes the completed references for the Ready message. It returns an
// empty string if there are none.
func Note(o runtime.Object) string {
	var inferred []string
	add := func(field string, r v1alpha1.ObjectReference) {
		if r.Inferred {
			inferred = append(inferred, field+" as "+r.String())
		}
	}
	switch o := o.(type) {
	case *v1alpha1.Subscription:
		add("offeringRef", o.Spec.OfferingRef)
		if o.Spec.Parent != nil {
			add("parent", o.Spec.Parent.SubscriptionRef)
		}
	case *v1alpha1.Offering:
		if o.Spec.Compatibility == nil {
			break
		}
		for i, r := range o.Spec.Compatibility.RequiredOfferings {
			add("requiredOfferings["+strconv.Itoa(i)+"]", r)
		}
	}
	if len(inferred) == 0 {
		return ""
	}
	return "references without a namespace default to the object's namespace: " + strings.Join(inferred, ", ")
}

// AppendNote appends the object's [Note], if any, to message.
func AppendNote(message string, o runtime.Object) string {
	if note := Note(o); note != "" {
		return message + "; " + note
	}
	return message
}

// Transform returns a cache transform that applies first and then [Complete].
func Transform(first toolscache.TransformFunc) toolscache.TransformFunc {
	return func(in any) (any, error) {
		out, err := first(in)
		if err != nil {
			return nil, err
		}
		if o, ok := out.(runtime.Object); ok {
			Complete(o)
		}
		return out, nil
	}
}

// Manager wraps mgr so that its clients complete references. Its cache must use
// [Transform].
func Manager(mgr ctrl.Manager) ctrl.Manager {
	return manager{Manager: mgr, client: Client(mgr.GetClient()), live: reader{mgr.GetAPIReader()}}
}

type manager struct {
	ctrl.Manager

	client client.Client
	live   client.Reader
}

func (m manager) GetClient() client.Client    { return m.client }
func (m manager) GetAPIReader() client.Reader { return m.live }

// Client wraps c to complete references in read results and write responses.
func Client(c client.Client) client.Client { return completingClient{Client: c, reads: reader{c}} }

type completingClient struct {
	client.Client

	reads reader
}

func (c completingClient) Get(ctx context.Context, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
	return c.reads.Get(ctx, key, o, opts...)
}

func (c completingClient) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	return c.reads.List(ctx, list, opts...)
}

func (c completingClient) Patch(ctx context.Context, o client.Object, patch client.Patch, opts ...client.PatchOption) error {
	err := c.Client.Patch(ctx, o, patch, opts...)
	Complete(o)
	return err
}

func (c completingClient) Status() client.SubResourceWriter { return status{c.Client.Status()} }

type status struct{ client.SubResourceWriter }

func (w status) Update(ctx context.Context, o client.Object, opts ...client.SubResourceUpdateOption) error {
	err := w.SubResourceWriter.Update(ctx, o, opts...)
	Complete(o)
	return err
}

func (w status) Patch(ctx context.Context, o client.Object, patch client.Patch, opts ...client.SubResourcePatchOption) error {
	err := w.SubResourceWriter.Patch(ctx, o, patch, opts...)
	Complete(o)
	return err
}

type reader struct{ client.Reader }

func (r reader) Get(ctx context.Context, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
	err := r.Reader.Get(ctx, key, o, opts...)
	Complete(o)
	return err
}

// List rejects selectors on reference namespaces with BadRequest, like an API
// server without selectable fields. Callers then fall back to a full list.
func (r reader) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	listOpts := client.ListOptions{}
	listOpts.ApplyOptions(opts)
	if selects(listOpts.FieldSelector) {
		return kerrors.NewBadRequest("cannot select by reference namespace while legacy references are enabled")
	}
	err := r.Reader.List(ctx, list, opts...)
	Complete(list)
	return err
}

func selects(s fields.Selector) bool {
	if s == nil {
		return false
	}
	for _, field := range selectors {
		if _, ok := s.RequiresExactMatch(field); ok {
			return true
		}
	}
	return false
}
