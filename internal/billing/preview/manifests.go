package preview

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation/field"
	strictjson "sigs.k8s.io/json"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/kube/manifest"
)

// Manifests are the objects that one would apply. The zero value has none.
type Manifests struct {
	Namespaces    []corev1.Namespace
	Meters        []v1alpha1.CustomMeter
	PriceBooks    []v1alpha1.PriceBook
	Offerings     []v1alpha1.Offering
	Accounts      []v1alpha1.BillingAccount
	Sets          []v1alpha1.SubscriptionSet
	Subscriptions []v1alpha1.Subscription
	SharedCosts   []v1alpha1.SharedCost

	// Ignored names the objects of other kinds.
	Ignored []string

	schemas map[string]*schema // By kind.
	files   map[string]string  // By the result of describe.
}

// Add adds the objects of a YAML or JSON file, with the defaults of their CRDs. For what the API
// server would reject, it returns a *bill.InputError that names the file, the object and the field.
func (m *Manifests) Add(ctx context.Context, file string, data []byte) error {
	if m.files == nil {
		m.files = map[string]string{}
		m.schemas = map[string]*schema{}
	}
	documents, err := manifest.Read[json.RawMessage](data, manifest.Strict)
	if err != nil {
		return bill.Invalidf("cannot read document %d of %q: %w", len(documents)+1, file, err)
	}
	for i, document := range documents {
		if string(document) == "null" { // Only comments.
			continue
		}
		if err := m.addDocument(ctx, file, document); err != nil {
			return bill.Invalidf("document %d of %q: %w", i+1, file, err)
		}
	}
	return nil
}

// Empty reports whether Add has added no object.
func (m *Manifests) Empty() bool { return len(m.files) == 0 }

func (m *Manifests) addDocument(ctx context.Context, file string, document []byte) error {
	decoded, _, err := unstructured.UnstructuredJSONScheme.Decode(document, nil, nil)
	if err != nil { // It can quote the document, which may be a Secret.
		return errors.New("expected a manifest with apiVersion and kind")
	}
	items := []unstructured.Unstructured{}
	switch o := decoded.(type) {
	case *unstructured.UnstructuredList:
		items = o.Items
	case *unstructured.Unstructured:
		items = append(items, *o)
	}
	for i := range items {
		if err := m.addObject(ctx, file, &items[i]); err != nil {
			return fmt.Errorf("invalid %s: %w", describe(&items[i]), err)
		}
	}
	return nil
}

func describe(o *unstructured.Unstructured) string {
	return fmt.Sprintf("%.80s %.200q", o.GetKind(), strings.TrimPrefix(o.GetNamespace()+"/"+o.GetName(), "/"))
}

// A kind says how Manifests take the objects of one kind.
type kind struct {
	namespaced bool
	add        func(document []byte) error
}

func (m *Manifests) kinds() map[string]kind {
	return map[string]kind{
		"Namespace":       {add: appender(&m.Namespaces, nil)},
		"CustomMeter":     {add: appender(&m.Meters, checkMeter)},
		"BillingAccount":  {add: appender(&m.Accounts, objects.ValidateAccount)},
		"SubscriptionSet": {add: appender(&m.Sets, objects.ValidateSet)},
		"SharedCost":      {add: appender(&m.SharedCosts, objects.ValidateSharedCost)},
		"PriceBook":       {namespaced: true, add: appender(&m.PriceBooks, checkPriceBook)},
		"Offering":        {namespaced: true, add: appender(&m.Offerings, checkOffering)},
		"Subscription":    {namespaced: true, add: appender(&m.Subscriptions, nil)},
	}
}

func (m *Manifests) addObject(ctx context.Context, file string, o *unstructured.Unstructured) error {
	version := v1alpha1.GroupVersion
	if o.GetKind() == "Namespace" {
		version = corev1.SchemeGroupVersion
	}
	k, known := m.kinds()[o.GetKind()]
	// Other operators have a kind Subscription too.
	if group := o.GroupVersionKind().Group; !known || group != "" && group != version.Group {
		m.Ignored = append(m.Ignored, describe(o))
		return nil
	}
	if o.GetAPIVersion() != version.String() {
		return fmt.Errorf("apiVersion must be %s", version)
	}
	stripServerFields(o)
	if !k.namespaced {
		o.SetNamespace("")
	}
	if version == v1alpha1.GroupVersion {
		if err := m.admit(ctx, o); err != nil {
			return err
		}
	}
	document, err := o.MarshalJSON()
	if err != nil {
		return err
	}
	if err := k.add(document); err != nil {
		return err
	}
	if errs := apivalidation.ValidateObjectMetaAccessor(o, k.namespaced, apivalidation.NameIsDNSSubdomain, field.NewPath("metadata")); len(errs) > 0 {
		return errs.ToAggregate()
	}
	if first, repeated := m.files[describe(o)]; repeated {
		return fmt.Errorf("%q already has it; keep one", first)
	}
	m.files[describe(o)] = file
	return nil
}

func (m *Manifests) admit(ctx context.Context, o *unstructured.Unstructured) (err error) {
	name := o.GetKind()
	if m.schemas[name] == nil {
		if m.schemas[name], err = loadSchema(name); err != nil {
			return fmt.Errorf("cannot load the CRD: %w", err)
		}
	}
	return m.schemas[name].admit(ctx, o.Object)
}

// stripServerFields turns the output of kubectl get into a manifest.
func stripServerFields(o *unstructured.Unstructured) {
	delete(o.Object, "status")
	for _, name := range []string{"uid", "resourceVersion", "generation", "creationTimestamp", "deletionTimestamp", "managedFields", "finalizers", "ownerReferences"} {
		unstructured.RemoveNestedField(o.Object, "metadata", name)
	}
	unstructured.RemoveNestedField(o.Object, "metadata", "annotations", corev1.LastAppliedConfigAnnotation)
}

// appender returns a function that decodes an object, checks it unless check is nil, and appends it.
func appender[T any](list *[]T, check func(*T) error) func([]byte) error {
	return func(document []byte) error {
		var object T
		unknown, err := strictjson.UnmarshalStrict(document, &object)
		if err := errors.Join(append(unknown, err)...); err != nil {
			return err
		}
		if check != nil {
			if err := check(&object); err != nil {
				return err
			}
		}
		*list = append(*list, object)
		return nil
	}
}

func checkMeter(m *v1alpha1.CustomMeter) error {
	if m.Spec.Prometheus == nil {
		return nil
	}
	_, err := objects.MeterDefinition(m.Spec.Prometheus)
	return err
}

func checkPriceBook(b *v1alpha1.PriceBook) error {
	if _, err := objects.PriceBook(b).Validate(); err != nil {
		return fmt.Errorf("spec.%w", err)
	}
	return nil
}

func checkOffering(o *v1alpha1.Offering) error {
	if failure := objects.OfferingTerms(o).CheckMonthly(); failure.Reason != "" {
		return errors.New(failure.Message)
	}
	if _, err := objects.Terms(o.Spec.Pricing); err != nil {
		return fmt.Errorf("spec.pricing: %w", err)
	}
	return nil
}

// nameOf returns NAMESPACE/NAME, which is also the uid of an object in a preview.
func nameOf(o metav1.Object) string { return o.GetNamespace() + "/" + o.GetName() }

// OffersMeter reports whether an Offering bills a custom meter.
func (m *Manifests) OffersMeter(name string) bool {
	for i := range m.Offerings {
		for _, offered := range m.Offerings[i].Spec.Pricing.CustomMeters {
			if string(offered.Name) == name {
				return true
			}
		}
	}
	return false
}
