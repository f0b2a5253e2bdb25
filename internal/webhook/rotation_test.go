package webhook_test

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
	"github.com/provider-finops/provider-finops/internal/webhook"
)

// TestRotation replaces the serving certificate and CA under load. No valid
// request fails in the documented order (trust both CAs, swap the certificate,
// trust only the new CA). No invalid request is admitted in any order.
func TestRotation(t *testing.T) {
	local, next, stranger := apitest.NewDoor(t), apitest.NewDoor(t), apitest.NewDoor(t)
	served := local
	mounted := mount(t, local.LocalServingCertDir)
	served.LocalServingCertDir = mounted.dir
	w := serve(t, served, webhook.Settings{})
	traffic := w.startTraffic(t)

	both := slices.Concat(local.LocalServingCAData, next.LocalServingCAData)
	w.trust(t, both)
	traffic.more(t)
	mounted.swap(t, next.LocalServingCertDir)
	presents(t, served, next.LocalServingCAData)
	traffic.more(t)
	w.trust(t, next.LocalServingCAData)
	traffic.more(t)
	if n := traffic.failed.Load(); n > 0 {
		t.Errorf("%d good requests failed in an orderly rotation, the last with: %v", n, *traffic.last.Load())
	}

	// With an untrusted certificate, existing connections work and new ones fail.
	mounted.swap(t, stranger.LocalServingCertDir)
	presents(t, served, stranger.LocalServingCAData)
	w.trust(t, slices.Concat(next.LocalServingCAData, local.LocalServingCAData)) // Reordering the bundle forces a reconnect.
	eventually(t.Context(), t, "an API server that does not trust the server", func() error {
		err := w.Create(t.Context(), newOffering(w.ns, "good"), client.DryRunAll)
		if err == nil || !strings.Contains(err.Error(), "certificate signed by unknown authority") {
			return errors.Join(errors.New("condition not met yet"), err)
		}
		return nil
	})
	traffic.more(t)

	mounted.swap(t, next.LocalServingCertDir)
	w.waitForWebhook(t, true)
	traffic.more(t)
	t.Logf("%d requests, %d of them failed", traffic.made.Load(), traffic.failed.Load())
}

// A secret simulates a Secret volume, which the kubelet updates by swapping a
// symlink.
type secret struct{ dir string }

func mount(t *testing.T, certs string) secret {
	t.Helper()
	s := secret{t.TempDir()}
	s.swap(t, certs)
	for _, file := range []string{"tls.crt", "tls.key"} {
		if err := os.Symlink(filepath.Join("..data", file), filepath.Join(s.dir, file)); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

// swap atomically replaces the files and removes the old ones.
func (s secret) swap(t *testing.T, certs string) {
	t.Helper()
	data := filepath.Join(s.dir, "..data")
	former, _ := os.Readlink(data) // Absent on the first call.
	folder := t.TempDir()
	if err := os.CopyFS(folder, os.DirFS(certs)); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(os.Symlink(folder, data+"_tmp"), os.Rename(data+"_tmp", data)); err != nil {
		t.Fatal(err)
	}
	if former != "" {
		if err := os.RemoveAll(former); err != nil {
			t.Fatal(err)
		}
	}
}

// presents waits until the server presents a certificate signed by the CA.
func presents(t *testing.T, served apitest.Door, authority []byte) {
	t.Helper()
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(authority)
	apitest.Eventually(t, "a server with the new certificate", func(context.Context) error {
		c, err := tls.Dial("tcp", served.Address(), &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12})
		if err != nil {
			return err
		}
		return c.Close()
	})
}

// trust sets the webhook's caBundle.
func (w *fixture) trust(t *testing.T, authority []byte) {
	t.Helper()
	for i := range w.hook.Webhooks {
		w.hook.Webhooks[i].ClientConfig.CABundle = authority
	}
	if err := w.Update(t.Context(), w.hook); err != nil {
		t.Fatal(err)
	}
}

// traffic tracks background requests: valid ones, which may fail, and invalid ones,
// which must never be admitted.
type traffic struct {
	made, failed atomic.Int64
	last         atomic.Pointer[error] // Latest error from a valid request.
}

func (w *fixture) startTraffic(t *testing.T) *traffic {
	t.Helper()
	s := &traffic{}
	ctx, stop := context.WithCancel(t.Context())
	var running errgroup.Group
	for range 2 {
		running.Go(func() error {
			for ctx.Err() == nil {
				for _, bad := range []client.Object{selfParent(w.ns, "bad"), newOffering(w.ns, "bad", "bad")} {
					if err := w.Create(ctx, bad, client.DryRunAll); err == nil {
						t.Errorf("A bad %T was admitted after %d requests.", bad, s.made.Load())
					}
				}
				if err := w.Create(ctx, newOffering(w.ns, "good"), client.DryRunAll); err != nil && ctx.Err() == nil {
					s.failed.Add(1)
					s.last.Store(&err)
				}
				s.made.Add(3)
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

// more waits for a number of further requests.
func (s *traffic) more(t *testing.T) {
	t.Helper()
	until := s.made.Load() + 60
	apitest.Eventually(t, "more requests", func(context.Context) error {
		if s.made.Load() < until {
			return errors.New("not yet")
		}
		return nil
	})
}
