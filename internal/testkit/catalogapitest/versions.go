package catalogapitest

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogtest"
)

// Versions returns ComponentVersions for a text such as "a 1.0.0 1.1.0: b ^1; b 1.0.0",
// in the notation of [catalogtest.Parse]. Each is named COMPONENT-TAG.
func Versions(namespace, text string) []*v1alpha1.ComponentVersion {
	parsed := catalogtest.Parse(text)
	versions := make([]*v1alpha1.ComponentVersion, 0, len(parsed))
	for _, v := range parsed {
		cv := &v1alpha1.ComponentVersion{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: v.Ref.Name},
			Spec:       v1alpha1.ComponentVersionSpec{ComponentRef: v1alpha1.LocalObjectReference{Name: v.Component}, Tag: v.Tag},
		}
		for _, d := range v.Dependencies {
			cv.Spec.Dependencies = append(cv.Spec.Dependencies, v1alpha1.ComponentDependency{
				Name: d.Name, ComponentRef: v1alpha1.LocalObjectReference{Name: d.Component}, Version: d.Requirement, ReferencedVersion: d.ReferencedVersion,
			})
		}
		versions = append(versions, cv)
	}
	return versions
}

// CreateVersions creates and returns the result of [Versions].
func CreateVersions(t testing.TB, c client.Client, namespace, text string) []*v1alpha1.ComponentVersion {
	t.Helper()
	versions := Versions(namespace, text)
	for _, cv := range versions {
		Create(t, c, cv)
	}
	return versions
}

// CatalogGrant returns a grant that lets the versions in one namespace depend on those
// in a public one.
func CatalogGrant(public, from string) *v1alpha1.ReferenceGrant {
	return &v1alpha1.ReferenceGrant{
		ObjectMeta: metav1.ObjectMeta{Namespace: public, Name: from},
		Spec: v1alpha1.ReferenceGrantSpec{
			From: []v1alpha1.ReferenceGrantFrom{{Group: v1alpha1.Group, Kind: "ComponentVersion", Namespace: from}},
			To:   []v1alpha1.ReferenceGrantTo{{Group: v1alpha1.Group, Kind: "ComponentVersion"}},
		},
	}
}

// WaitLock reloads cv until its committed lock is want, such as "a 1.0.0, b 2.0.0".
func WaitLock(t testing.TB, c client.Reader, cv *v1alpha1.ComponentVersion, want string) {
	t.Helper()
	Wait(t, c, cv, func() error {
		entries := objects.Lock(cv).Entries
		locked := make([]string, 0, len(entries))
		for _, e := range entries {
			locked = append(locked, e.Component+" "+e.Version)
		}
		if got := strings.Join(locked, ", "); got != want || !objects.Committed(cv) {
			return fmt.Errorf("want the committed lock %q, got %q with status %+v", want, got, cv.Status)
		}
		return nil
	})
}

// WaitEvent waits until obj has an Event with this reason and message.
func WaitEvent(t testing.TB, c client.Reader, obj client.Object, reason, message string) {
	t.Helper()
	apitest.Eventually(t, "event "+reason, func(ctx context.Context) error {
		var events corev1.EventList
		if err := c.List(ctx, &events, client.InNamespace(obj.GetNamespace()), client.MatchingFields{"involvedObject.name": obj.GetName(), "reason": reason}); err != nil {
			return err
		}
		if !slices.ContainsFunc(events.Items, func(e corev1.Event) bool { return e.Message == message }) {
			return fmt.Errorf("want message %q, got %v", message, events.Items)
		}
		return nil
	})
}

// Delete requests the deletion of the objects in order.
func Delete(t testing.TB, c client.Client, objects ...client.Object) {
	t.Helper()
	for _, obj := range objects {
		if err := c.Delete(t.Context(), obj); client.IgnoreNotFound(err) != nil {
			t.Fatalf("cannot delete %s: %v", describe(obj), err)
		}
	}
}
