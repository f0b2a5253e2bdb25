package rollout

import (
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/wave"
)

// ID identifies what a Profile rolls out: a version and its lock.
func ID(root *v1alpha1.ComponentVersion) string {
	return objects.Ref(root).String() + "@" + root.Status.LockDigest
}

// WaveOf returns the name of the first wave that matches target, or of the implicit last one.
func WaveOf(profile *v1alpha1.Profile, target *v1alpha1.Target) string {
	for i := range profile.Spec.Waves {
		if w := &profile.Spec.Waves[i]; Matches(&w.TargetSelector, target) {
			return w.Name
		}
	}
	name := "remaining"
	for n := 2; slices.ContainsFunc(profile.Spec.Waves, func(w v1alpha1.Wave) bool { return w.Name == name }); n++ {
		name = fmt.Sprintf("remaining-%d", n)
	}
	return name
}

// ProfileName returns the name of the Profile that controls a binding, or "".
func ProfileName(binding metav1.Object) string {
	owner := metav1.GetControllerOfNoCopy(binding)
	if owner == nil || owner.Kind != "Profile" || owner.APIVersion != v1alpha1.GroupVersion.String() {
		return ""
	}
	return owner.Name
}

// Held reports whether target must keep its published version of a Release, and why.
// Bindings without a Profile and first installations are never held. Otherwise a wave is
// closed unless the Profile's status opens it for exactly this version and lock.
func Held(ctx context.Context, reader client.Reader, binding *v1alpha1.ReleaseBinding, target *v1alpha1.Target, release *v1alpha1.Release, root *v1alpha1.ComponentVersion) (bool, string, error) {
	name := ProfileName(binding)
	if name == "" || root == nil {
		return false, "", nil
	}
	if entry, current := Published(target, objects.Ref(release), root); entry == nil || current {
		return false, "", nil
	}
	profile, err := Find[v1alpha1.Profile](ctx, reader, catalog.Ref{Namespace: binding.Namespace, Name: name})
	if profile == nil {
		return true, "Profile " + name + " does not exist", err
	}
	if granted, err := Granted(ctx, reader, "Profile", profile.Namespace, catalog.Target, target.Namespace); !granted {
		return true, "Profile " + name + " has no ReferenceGrant for the Target", err
	}
	if profile.Spec.Paused {
		return true, "Profile " + name + " is paused", nil
	}
	own := WaveOf(profile, target)
	status := profile.Status
	started := func(w v1alpha1.WaveStatus) bool { return w.Name == own && w.State != v1alpha1.WavePending }
	if status.ObservedGeneration == profile.Generation && status.Rollout == ID(root) && slices.ContainsFunc(status.Waves, started) {
		return false, "", nil
	}
	return true, fmt.Sprintf("wave %s of Profile %s has not started", own, name), nil
}

// Report returns the TargetReport of target, or nil.
func Report(ctx context.Context, reader client.Reader, target *v1alpha1.Target) (*wave.Report, error) {
	report, err := Find[v1alpha1.TargetReport](ctx, reader, objects.Ref(target))
	if report == nil || report.Spec.TargetRef.Name != target.Name {
		return nil, err
	}
	return &wave.Report{AppliedIndexDigest: report.Spec.AppliedIndexDigest, Healthy: report.Spec.Healthy, Time: report.Spec.LastReportTime.Time}, nil
}
