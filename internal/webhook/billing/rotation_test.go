package billing_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"golang.org/x/sync/errgroup"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	billingwebhook "github.com/provider-finops/provider-finops/internal/webhook/billing"
)

// TestRotation replaces the serving certificate and CA under load. No valid
// request fails in the documented order (trust both CAs, swap the certificate,
// trust only the new CA). No invalid request is admitted in any order.
func TestRotation(t *testing.T) {
	initial, next, untrusted := apitest.NewWebhookEndpoint(t), apitest.NewWebhookEndpoint(t), apitest.NewWebhookEndpoint(t)
	served := initial
	mounted := mount(t, initial.LocalServingCertDir)
	served.LocalServingCertDir = mounted.dir
	f := serve(t, served, billingwebhook.Settings{})
	traffic := f.startTraffic(t)

	both := slices.Concat(initial.LocalServingCAData, next.LocalServingCAData)
	f.trust(t, both)
	traffic.waitForRequests(t)
	mounted.swap(t, next.LocalServingCertDir)
	waitForCertificate(t, served, next.LocalServingCAData)
	traffic.waitForRequests(t)
	f.trust(t, next.LocalServingCAData)
	traffic.waitForRequests(t)
	if n := traffic.failed.Load(); n > 0 {
		t.Errorf("%d valid requests failed during rotation, last error: %v", n, *traffic.last.Load())
	}

	// With an untrusted certificate, existing connections work and new ones fail.
	mounted.swap(t, untrusted.LocalServingCertDir)
	waitForCertificate(t, served, untrusted.LocalServingCAData)
	f.trust(t, slices.Concat(next.LocalServingCAData, initial.LocalServingCAData)) // Reordering the bundle forces a reconnect.
	eventually(t.Context(), t, "an API server that does not trust the server", func() error {
		err := f.Create(t.Context(), newOffering(f.ns, "good"), client.DryRunAll)
		if err == nil || !strings.Contains(err.Error(), "certificate signed by unknown authority") {
			return errors.Join(errors.New("condition not met yet"), err)
		}
		return nil
	})
	traffic.waitForRequests(t)

	mounted.swap(t, next.LocalServingCertDir)
	f.waitForWebhook(t, true)
	traffic.waitForRequests(t)
	t.Logf("%d requests, %d of them failed", traffic.total.Load(), traffic.failed.Load())
}

// A secretVolume simulates a Secret volume, which the kubelet updates by swapping a
// symlink.
type secretVolume struct{ dir string }

func mount(t *testing.T, certs string) secretVolume {
	t.Helper()
	s := secretVolume{t.TempDir()}
	s.swap(t, certs)
	for _, file := range []string{"tls.crt", "tls.key"} {
		if err := os.Symlink(filepath.Join("..data", file), filepath.Join(s.dir, file)); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

// swap atomically replaces the files and removes the old ones.
func (s secretVolume) swap(t *testing.T, certs string) {
	t.Helper()
	data := filepath.Join(s.dir, "..data")
	previous, _ := os.Readlink(data) // Absent on the first call.
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(certs)); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(os.Symlink(dir, data+"_tmp"), os.Rename(data+"_tmp", data)); err != nil {
		t.Fatal(err)
	}
	if previous != "" {
		if err := os.RemoveAll(previous); err != nil {
			t.Fatal(err)
		}
	}
}

// waitForCertificate waits until the server presents a certificate signed by the CA.
func waitForCertificate(t *testing.T, served apitest.WebhookEndpoint, caBundle []byte) {
	t.Helper()
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(caBundle)
	apitest.Eventually(t, "a server with the new certificate", func(context.Context) error {
		c, err := tls.Dial("tcp", served.Address(), &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12})
		if err != nil {
			return err
		}
		return c.Close()
	})
}

// trust sets the webhook's caBundle.
func (f *fixture) trust(t *testing.T, caBundle []byte) {
	t.Helper()
	for i := range f.hook.Webhooks {
		f.hook.Webhooks[i].ClientConfig.CABundle = caBundle
	}
	if err := f.Update(t.Context(), f.hook); err != nil {
		t.Fatal(err)
	}
}

// traffic tracks background requests: valid ones, which may fail, and invalid ones,
// which must never be admitted.
type traffic struct {
	total, failed atomic.Int64
	last          atomic.Pointer[error] // Latest error from a valid request.
}

func (f *fixture) startTraffic(t *testing.T) *traffic {
	t.Helper()
	s := &traffic{}
	ctx, stop := context.WithCancel(t.Context())
	var running errgroup.Group
	for range 2 {
		running.Go(func() error {
			for ctx.Err() == nil {
				for _, bad := range []client.Object{selfParent(f.ns, "bad"), newOffering(f.ns, "bad", "bad")} {
					if err := f.Create(ctx, bad, client.DryRunAll); err == nil {
						t.Errorf("invalid %T was admitted after %d requests", bad, s.total.Load())
					}
				}
				if err := f.Create(ctx, newOffering(f.ns, "good"), client.DryRunAll); err != nil && ctx.Err() == nil {
					s.failed.Add(1)
					s.last.Store(&err)
				}
				s.total.Add(3)
			}
			return nil
		})
	}
	t.Cleanup(func() {
		stop()
		_ = running.Wait() // It returns no errors.
	})
	return s
}

// waitForRequests waits for a number of further requests.
func (s *traffic) waitForRequests(t *testing.T) {
	t.Helper()
	until := s.total.Load() + 60
	apitest.Eventually(t, "more requests", func(context.Context) error {
		if s.total.Load() < until {
			return errors.New("not yet")
		}
		return nil
	})
}
