// Package objects converts the API objects of the component catalog to the types of
// the core, and defines their field indexes. The controllers and solarctl share
// it. Its functions work with cached and uncached readers.
package objects

import (
	"cmp"
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/grant"
)

// Ref returns the namespace and name of an object.
func Ref(obj metav1.Object) catalog.Ref {
	return catalog.Ref{Namespace: obj.GetNamespace(), Name: obj.GetName()}
}

// Key returns the key with which a client reads an object.
func Key(ref catalog.Ref) client.ObjectKey { return client.ObjectKey(ref) }

// Resolve completes a reference, given the namespace of the referring object.
func Resolve(reference v1alpha1.ObjectReference, namespace string) catalog.Ref {
	return catalog.Ref{Namespace: cmp.Or(reference.Namespace, namespace), Name: reference.Name}
}

// Reference reverses [Resolve]. It omits the namespace of the referring object.
func Reference(ref catalog.Ref, namespace string) v1alpha1.ObjectReference {
	if ref.Namespace == namespace {
		return v1alpha1.ObjectReference{Name: ref.Name}
	}
	return v1alpha1.ObjectReference{Namespace: ref.Namespace, Name: ref.Name}
}

// Grants converts ReferenceGrants.
func Grants(objects []v1alpha1.ReferenceGrant) []grant.Grant {
	grants := make([]grant.Grant, 0, len(objects))
	for _, obj := range objects {
		g := grant.Grant{Namespace: obj.Namespace}
		for _, from := range obj.Spec.From {
			g.From = append(g.From, grant.From{Group: from.Group, Kind: catalog.Kind(from.Kind), Namespace: from.Namespace})
		}
		for _, to := range obj.Spec.To {
			g.To = append(g.To, grant.To{Group: to.Group, Kind: catalog.Kind(to.Kind)})
		}
		grants = append(grants, g)
	}
	return grants
}

// Granted reports whether a reference stays in its namespace or has a ReferenceGrant.
func Granted(ctx context.Context, reader client.Reader, reference grant.Reference) (bool, error) {
	if reference.FromNamespace == reference.ToNamespace {
		return true, nil
	}
	grants, err := loadGrants(ctx, reader, reference.ToNamespace)
	if err != nil {
		return false, err
	}
	return grant.Allowed(grants, reference), nil
}

func loadGrants(ctx context.Context, reader client.Reader, namespace string) ([]grant.Grant, error) {
	var list v1alpha1.ReferenceGrantList
	if err := reader.List(ctx, &list, client.InNamespace(namespace), client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("cannot list ReferenceGrants: %w", err)
	}
	return Grants(list.Items), nil
}
