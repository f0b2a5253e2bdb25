package registries

import (
	"context"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/oci"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

// A secretStore answers every Get with the same Secret data.
type secretStore struct {
	client.Reader

	password string
	reads    int
}

func (s *secretStore) Get(_ context.Context, _ client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	s.reads++
	into.(*corev1.Secret).Data = map[string][]byte{"username": []byte("user"), "password": []byte(s.password)}
	return nil
}

func TestClientIsReusedUntilItsSettingsChange(t *testing.T) {
	secrets, now := &secretStore{password: "old"}, clocktesting.NewFakeClock(time.Unix(0, 0))
	pool := NewPool(secrets, now)
	registry := &v1alpha1.Registry{Spec: v1alpha1.RegistrySpec{Hostname: "registry.example", SolarSecretRef: &v1alpha1.LocalObjectReference{Name: "a"}}}
	var last *oci.Client
	for _, step := range []struct {
		name      string
		change    func()
		reads     int
		newClient bool
	}{
		{"first use", func() {}, 1, true},
		{"same Secret after 30 s", func() { now.Step(30 * time.Second) }, 1, false},
		{"rotated", func() { secrets.password = "new" }, 0, false},
		{"29 s later", func() { now.Step(29 * time.Second) }, 0, false},
		{"30 s later", func() { now.Step(time.Second) }, 1, true},
		{"other Secret", func() { registry.Spec.SolarSecretRef.Name = "b" }, 1, false},
		{"other scheme", func() { registry.Spec.PlainHTTP = true }, 0, true},
		{"other namespace", func() { registry.Namespace = "other" }, 1, true},
	} {
		secrets.reads = 0
		step.change()
		got, err := pool.Client(t.Context(), registry)
		check.OK(t, err)
		check.Equal(t, []any{step.name, secrets.reads, got != last}, []any{step.name, step.reads, step.newClient})
		last = got
	}
	registry.Spec.CABundle = "not PEM"
	_, err := pool.Client(t.Context(), registry)
	check.Want(t, err, problem.TLSError, "spec.caBundle")
}
