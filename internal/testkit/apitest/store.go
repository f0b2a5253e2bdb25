package apitest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"path"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Store writes custom resources or Namespaces directly to etcd, without validation.
// Unlike objects created through the API, they keep their UID, generation and
// creation time.
func (s *Server) Store(t testing.TB, objects []unstructured.Unstructured) {
	t.Helper()
	c := s.Client(t)
	for i := range objects {
		o := objects[i].DeepCopy()
		o.SetResourceVersion("")
		if err := s.put(t.Context(), c, o); err != nil {
			t.Fatalf("cannot store %s %s: %v", o.GetKind(), o.GetName(), err)
		}
		Eventually(t, "the watch cache to have "+o.GetName(), func(ctx context.Context) error {
			err := c.Get(ctx, client.ObjectKeyFromObject(o), o, &client.GetOptions{Raw: &metav1.GetOptions{ResourceVersion: "0"}})
			if err == nil && o.GetUID() != objects[i].GetUID() {
				err = fmt.Errorf("its UID is %s", o.GetUID())
			}
			return err
		})
	}
}

// put uses etcd's JSON gateway, which needs no client library.
func (s *Server) put(ctx context.Context, c client.Client, o *unstructured.Unstructured) error {
	gvk := o.GroupVersionKind()
	mapping, err := c.RESTMapper().RESTMapping(gvk.GroupKind(), gvk.Version)
	if err != nil {
		return err
	}
	value, err := o.MarshalJSON()
	if err != nil {
		return err
	}
	key := path.Join("/registry", gvk.Group, mapping.Resource.Resource, o.GetNamespace(), o.GetName())
	body, err := json.Marshal(map[string][]byte{"key": []byte(key), "value": value})
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, s.env.ControlPlane.Etcd.URL.JoinPath("v3/kv/put").String(), bytes.NewReader(body))
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("etcd responded with %s", response.Status)
	}
	return nil
}
