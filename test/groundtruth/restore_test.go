package groundtruth

import (
	"encoding/json"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// A backup is a saved object that waits to be restored.
type backup struct {
	saved      *object
	withStatus bool
}

// loseNamespace removes the Offerings and active Subscriptions of a namespace and
// schedules a separate restore for each, so a child may return before its parent.
// The controller must be stopped.
func (r *run) loseNamespace(hour int, namespace string) {
	withStatus := r.random.IntN(2) == 0
	for _, s := range r.subscriptions {
		if s.namespace != namespace || !s.ended.IsZero() {
			continue
		}
		for _, o := range []*object{s.offering(), s.object()} {
			r.must(r.get(o))
			due := hour + pick(r.random, 0, 0, maxRestoreDelay)
			r.backups[due] = append(r.backups[due], backup{o.DeepCopy(), withStatus})
			r.forceDelete(o)
			r.t.Logf("hour %d: %s %s is lost until hour %d (status restored: %t)", hour, o.GetKind(), s, due, withStatus)
		}
	}
}

// restore does what Velero does: it creates the object without UID and status,
// and optionally overwrites the status in a second request.
func (r *run) restore(b backup) {
	o := newObject(b.saved.GetKind(), b.saved.GetNamespace(), b.saved.GetName(), b.saved.Object["spec"].(fields))
	o.SetAnnotations(b.saved.GetAnnotations())
	o.SetFinalizers(b.saved.GetFinalizers())
	status, hasStatus := b.saved.Object["status"].(fields)
	if !b.withStatus || !hasStatus {
		r.Create(o) // With Velero's label, the controller would first wait for a status.
		return
	}
	o.SetLabels(map[string]string{"velero.io/restore-name": "test"})
	r.Create(o)

	// Synced is left out, so that its return shows that a reconcile has happened.
	conditions, _ := status["conditions"].([]any)
	status["conditions"] = slices.DeleteFunc(conditions, isSynced)
	patch, err := json.Marshal([]fields{{"op": "add", "path": "/status", "value": status}})
	r.must(err)
	r.must(r.Client.Status().Patch(r.t.Context(), o, client.RawPatch(types.JSONPatchType, patch)))

	// A status write alone may not be reconciled before the next poll.
	patch = fmt.Appendf(nil, `{"metadata":{"annotations":{"example.com/restored":%q}}}`, o.GetUID())
	r.must(r.Client.Patch(r.t.Context(), o, client.RawPatch(types.MergePatchType, patch)))
}

func isSynced(condition any) bool { return condition.(fields)["type"] == "Synced" }

// forceDelete deletes an object and removes its finalizers.
func (r *run) forceDelete(o *object) {
	r.must(r.Client.Delete(r.t.Context(), o))
	patch := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))
	r.must(client.IgnoreNotFound(r.Client.Patch(r.t.Context(), o, patch)))
}
