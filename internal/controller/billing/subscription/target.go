package subscription

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
)

// readerLabel marks the ClusterRoles that grant read access to target kinds.
const readerLabel = "finops.stakater.com/aggregate-to-target-reader"

// targets checks whether the object in spec.lifecycle.targetRef exists. Reads are
// never cached, because a false NotFound would deactivate a Subscription
// permanently.
type targets struct {
	live    client.Reader
	mapper  meta.RESTMapper // Repeats discovery before it reports an unknown kind.
	watches *targetWatches
}

// read fetches the target of a Subscription and starts watching its kind.
func (t targets) read(ctx context.Context, s *v1alpha1.Subscription, self gate.Subscription) gate.Read[gate.TargetState] {
	target := *self.Target
	ready, err := t.get(ctx, s, self)
	switch {
	case err == nil:
		t.watches.recordRead(s.UID, true)
		return gate.Found(gate.TargetState{Unready: !ready})
	case isGone(err):
		t.watches.recordRead(s.UID, false)
		return gate.Gone[gate.TargetState]()
	case meta.IsNoMatchError(err), isUnserved(err):
		return gate.Failed[gate.TargetState](&gate.UnknownKindError{Target: target})
	case kerrors.IsForbidden(err):
		// The wrapped error names the resource and the ServiceAccount.
		return gate.Failed[gate.TargetState](errors.Wrapf(err,
			"cannot read target %s: grant get, list and watch in a ClusterRole labelled %s: \"true\"", target, readerLabel))
	}
	return gate.Failed[gate.TargetState](errors.Wrapf(err, "cannot read target %s", target))
}

// get reads the target and reports whether it is ready. If readiness is not
// required, it reads only the metadata and returns true.
func (t targets) get(ctx context.Context, s *v1alpha1.Subscription, self gate.Subscription) (bool, error) {
	target := *self.Target
	gv, err := schema.ParseGroupVersion(target.APIVersion)
	if err != nil {
		return false, err
	}
	kind := gv.WithKind(target.Kind)
	mapping, err := t.mapper.RESTMapping(kind.GroupKind(), gv.Version)
	if err != nil {
		return false, err
	}
	if target.Namespace == "" && mapping.Scope.Name() == meta.RESTScopeNameNamespace {
		return false, errors.Errorf("targetRef has no namespace, which a %s needs", target.Kind)
	}

	targetKey := client.ObjectKey{Namespace: target.Namespace, Name: target.Name}
	if mapping.Scope.Name() == meta.RESTScopeNameRoot {
		targetKey.Namespace = "" // Watch events of cluster-scoped objects carry no namespace.
	}
	gated := self.TargetGate == gate.TargetReady && !self.Active()
	t.watches.register(ctx, s.UID, registration{kind: kind, target: targetKey, request: request(self.Key), awaitsReady: gated})
	if !gated {
		return true, t.live.Get(ctx, targetKey, ofKind(kind))
	}
	whole := &unstructured.Unstructured{}
	whole.SetGroupVersionKind(kind)
	if err := t.live.Get(ctx, targetKey, whole); err != nil {
		return false, err
	}
	return reportsReady(whole), nil
}

// reportsReady reports whether an object has a Ready or Available condition and
// neither of them is False.
func reportsReady(o *unstructured.Unstructured) bool {
	conditions, _, err := unstructured.NestedSlice(o.Object, "status", "conditions")
	if err != nil {
		return false
	}
	found := false
	for _, c := range conditions {
		condition, ok := c.(map[string]any)
		if !ok || condition["type"] != "Ready" && condition["type"] != "Available" {
			continue
		}
		if condition["status"] == string(metav1.ConditionFalse) {
			return false
		}
		found = true
	}
	return found
}

// isGone reports whether err means that the kind is served and the object does not
// exist.
func isGone(err error) bool { return kerrors.IsNotFound(err) && !isUnserved(err) }

// isUnserved reports whether err is a 404 for a path that the API server does not
// serve. It does not prove that the object was deleted.
func isUnserved(err error) bool {
	return kerrors.IsNotFound(err) && kerrors.HasStatusCause(err, metav1.CauseTypeUnexpectedServerResponse)
}
