package reconciler

import (
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
)

// Update must discard crossplane-runtime's external-create annotations and reject
// any other update.
func TestQuietClientUpdate(t *testing.T) {
	var c quietClient // Forwarding to the nil inner client would panic.
	obj := &corev1.ConfigMap{}
	obj.Annotations = map[string]string{"team": "a"}
	if err := c.Update(t.Context(), obj); err == nil {
		t.Error("Update() without a create annotation = nil, want an error")
	}

	meta.SetExternalCreatePending(obj, time.Date(2026, 4, 1, 9, 0, 0, 0, time.UTC))
	if err := c.Update(t.Context(), obj); err != nil {
		t.Errorf("Update() before Create = %v, want nil", err)
	}
	if diff := cmp.Diff(map[string]string{"team": "a"}, obj.Annotations); diff != "" {
		t.Errorf("annotations: -want, +got:\n%s", diff)
	}
}
