package profile

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"

	"golang.org/x/sync/errgroup"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
)

const parallelWrites = 8

// bind makes the ReleaseBindings of a Profile match targets. A binding is never replaced
// while its Target matches, because that would uninstall the Release.
func (r *Reconciler) bind(ctx context.Context, profile *v1alpha1.Profile, targets []*v1alpha1.Target) error {
	var list v1alpha1.ReleaseBindingList
	if err := rollout.ListBy(ctx, r.client, &list, indexProfile, objects.Ref(profile).String()); err != nil {
		return fmt.Errorf("cannot list ReleaseBindings: %w", err)
	}
	var group errgroup.Group
	group.SetLimit(parallelWrites)
	wanted := sets.New[string]()
	for _, target := range targets {
		want := newBinding(profile, target)
		wanted.Insert(want.Name)
		group.Go(func() error { return r.apply(ctx, profile, want) })
	}
	for i := range list.Items {
		if b := &list.Items[i]; !wanted.Has(b.Name) && b.DeletionTimestamp == nil {
			group.Go(func() error { return r.unbind(ctx, profile, b) })
		}
	}
	if err := group.Wait(); err != nil {
		return fmt.Errorf("cannot update the ReleaseBindings: %w", err)
	}
	return nil
}

// unbind deletes a binding, unless its Target is only out of reach: withdrawing a grant
// stops updates and does not uninstall.
func (r *Reconciler) unbind(ctx context.Context, profile *v1alpha1.Profile, b *v1alpha1.ReleaseBinding) error {
	granted, err := rollout.Granted(ctx, r.client, "Profile", b.Namespace, catalog.Target, objects.Resolve(b.Spec.TargetRef, b.Namespace).Namespace)
	if !granted && b.Spec.ReleaseRef == profile.Spec.ReleaseRef {
		return err
	}
	return client.IgnoreNotFound(r.client.Delete(ctx, b, client.Preconditions{UID: &b.UID}))
}

// indexProfile finds the ReleaseBindings that a Profile controls.
const indexProfile = "catalog.profile"

func owningProfile(binding client.Object) []string {
	if owner := rollout.ProfileName(binding); owner != "" {
		return []string{binding.GetNamespace() + "/" + owner}
	}
	return nil
}

// apply creates a binding, or updates its labels and owner. It adopts the bindings of an
// earlier Profile of the same name, as after a restore.
func (r *Reconciler) apply(ctx context.Context, profile *v1alpha1.Profile, want *v1alpha1.ReleaseBinding) error {
	have, err := rollout.Find[v1alpha1.ReleaseBinding](ctx, r.client, objects.Ref(want))
	switch {
	case err != nil:
		return err
	case have == nil:
		return client.IgnoreAlreadyExists(r.client.Create(ctx, want))
	case have.Spec != want.Spec:
		return fmt.Errorf("the name %s is taken by a binding of another Release or Target; delete that", have.Name)
	case metav1.IsControlledBy(have, profile) && labels.ValidatedSetSelector(want.Labels).Matches(labels.Set(have.Labels)):
		return nil
	}
	have = have.DeepCopy()
	have.Labels = labels.Merge(have.Labels, want.Labels)
	if err := controllerutil.SetControllerReference(profile, have, r.client.Scheme(), controllerutil.WithBlockOwnerDeletion(false)); err != nil {
		return err
	}
	return r.client.Update(ctx, have)
}

func newBinding(profile *v1alpha1.Profile, target *v1alpha1.Target) *v1alpha1.ReleaseBinding {
	identity := sha256.Sum256([]byte(profile.Name + "/" + profile.Spec.ReleaseRef.Name + "/" + objects.Ref(target).String()))
	return &v1alpha1.ReleaseBinding{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: profile.Namespace,
			Name:      shorten(profile.Name+"-"+target.Name, 52) + "-" + hex.EncodeToString(identity[:5]), // At most 63 characters.
			Labels:    map[string]string{v1alpha1.LabelProfile: shorten(profile.Name, 63), v1alpha1.LabelWave: rollout.WaveOf(profile, target)},
			OwnerReferences: []metav1.OwnerReference{{
				APIVersion: v1alpha1.GroupVersion.String(), Kind: "Profile", Name: profile.Name, UID: profile.UID, Controller: new(true),
			}},
		},
		Spec: v1alpha1.ReleaseBindingSpec{ReleaseRef: profile.Spec.ReleaseRef, TargetRef: objects.Reference(objects.Ref(target), profile.Namespace)},
	}
}

func shorten(name string, limit int) string {
	return strings.TrimRight(name[:min(len(name), limit)], "-.")
}
