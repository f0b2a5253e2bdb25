// Package aggregationtest runs the billing API in the current process, behind the
// aggregation layer of a real kube-apiserver.
package aggregationtest

import (
	"context"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"net"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/go-logr/logr"
	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/certwatcher"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/provider-finops/provider-finops/internal/billing/api"
	"github.com/provider-finops/provider-finops/internal/billing/api/apiserver"
	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	billingwebhook "github.com/provider-finops/provider-finops/internal/webhook/billing"
)

// Common names of client certificates.
const (
	ProxyName = "front-proxy-client" // kube-apiserver's.
	OtherName = "other-client"       // Trusted by the request-header CA bundle, but not an allowed name.
)

const serviceHost = "billing.default.svc"

// A Cluster is a control plane with the billing API.
type Cluster struct {
	*envtest.Environment

	Client       client.Client                         // An administrator's.
	Certificates map[string]billingwebhook.Certificate // For ProxyName and OtherName.

	serving  billingwebhook.Certificate
	listener net.Listener
	served   errgroup.Group
	cancel   context.CancelFunc
}

// Start returns once the APIService is available. It writes certificates to dir. The
// caller must stop the Cluster.
func Start(ctx context.Context, dir string, database audit.Settings) (*Cluster, error) {
	return StartWithFlags(ctx, dir, database, nil)
}

// StartWithFlags is like Start, with further flags of kube-apiserver.
func StartWithFlags(ctx context.Context, dir string, database audit.Settings, flags map[string]string) (_ *Cluster, err error) {
	c := &Cluster{Certificates: map[string]billingwebhook.Certificate{}}
	if err := c.startControlPlane(dir, flags); err != nil {
		return nil, err
	}
	ctx, c.cancel = context.WithCancel(ctx)
	defer func() {
		if err != nil {
			err = errors.Join(err, c.Stop())
		}
	}()
	o := apiserver.Options{Cluster: c.Config, Database: database, MaxQueries: 4, Now: time.Now, Log: logr.Discard()}
	ctrl.SetLogger(o.Log)
	if c.Client, err = client.New(c.Config, client.Options{Scheme: c.Scheme}); err != nil {
		return nil, err
	}
	if o.Certificates, err = certwatcher.New(filepath.Join(dir, "tls.crt"), filepath.Join(dir, "tls.key")); err != nil {
		return nil, err
	}
	if c.listener, err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
		return nil, err
	}
	c.served.Go(func() error { return apiserver.Serve(ctx, c.listener, o) })
	return c, c.register(ctx)
}

// Stop stops the billing API and the control plane.
func (c *Cluster) Stop() error {
	c.cancel()
	return errors.Join(c.served.Wait(), c.Environment.Stop())
}

// Direct returns a config that bypasses kube-apiserver. The certificate may be empty.
func (c *Cluster) Direct(as billingwebhook.Certificate) *rest.Config {
	return &rest.Config{
		Host:            "https://" + c.listener.Addr().String(),
		TLSClientConfig: rest.TLSClientConfig{ServerName: serviceHost, CAData: c.serving.Cert, CertData: as.Cert, KeyData: as.Key},
	}
}

// ClientCertificate returns a new self-signed certificate.
func ClientCertificate(commonName string) (billingwebhook.Certificate, error) {
	_, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		return billingwebhook.Certificate{}, err
	}
	signed, err := cert.NewSelfSignedCACert(cert.Config{CommonName: commonName, NotBefore: time.Now().Add(-time.Hour)}, key)
	if err != nil {
		return billingwebhook.Certificate{}, err
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	return billingwebhook.Certificate{
		Cert: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: signed.Raw}),
		Key:  pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}),
	}, err
}

func (c *Cluster) startControlPlane(dir string, flags map[string]string) (err error) {
	if c.serving, err = billingwebhook.SelfSigned([]string{serviceHost}, time.Now(), 24*time.Hour); err != nil {
		return err
	}
	for _, name := range []string{ProxyName, OtherName} {
		if c.Certificates[name], err = ClientCertificate(name); err != nil {
			return err
		}
	}
	proxy := c.Certificates[ProxyName]
	for name, content := range map[string][]byte{
		"tls.crt": c.serving.Cert, "tls.key": c.serving.Key, "proxy.crt": proxy.Cert, "proxy.key": proxy.Key,
		"ca.crt": slices.Concat(proxy.Cert, c.Certificates[OtherName].Cert),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			return err
		}
	}
	if c.Environment, err = apitest.Environment(); err != nil {
		return err
	}
	arguments := c.ControlPlane.GetAPIServer().Configure().
		Set("proxy-client-cert-file", filepath.Join(dir, "proxy.crt")).
		Set("proxy-client-key-file", filepath.Join(dir, "proxy.key")).
		Set("requestheader-client-ca-file", filepath.Join(dir, "ca.crt")).
		Set("requestheader-allowed-names", ProxyName).
		Set("requestheader-username-headers", "X-Remote-User").
		Set("requestheader-group-headers", "X-Remote-Group")
	for name, value := range flags {
		arguments.Set(name, value)
	}
	if _, err := c.Start(); err != nil {
		return errors.Join(err, c.Environment.Stop())
	}
	return nil
}

func (c *Cluster) register(ctx context.Context) error {
	_, port, _ := net.SplitHostPort(c.listener.Addr().String())
	for _, o := range []client.Object{
		&corev1.Service{ // Endpoints cannot have a loopback address, but an ExternalName can.
			ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "billing"},
			Spec:       corev1.ServiceSpec{Type: corev1.ServiceTypeExternalName, ExternalName: "127.0.0.1"},
		},
		&unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "apiregistration.k8s.io/v1", "kind": "APIService",
			"metadata": map[string]any{"name": api.Version + "." + api.Group},
			"spec": map[string]any{
				"group": api.Group, "version": api.Version, "groupPriorityMinimum": 100, "versionPriority": 10,
				"caBundle": c.serving.Cert, "service": map[string]any{"namespace": "default", "name": "billing", "port": json.Number(port)},
			},
		}},
	} {
		if err := c.Client.Create(ctx, o); err != nil {
			return err
		}
	}
	clients, err := kubernetes.NewForConfig(c.Config)
	if err != nil {
		return err
	}
	var last error
	err = wait.PollUntilContextTimeout(ctx, 20*time.Millisecond, 3*time.Minute, true, func(ctx context.Context) (bool, error) {
		last = clients.RESTClient().Get().AbsPath(api.Prefix).Do(ctx).Error()
		return last == nil, nil
	})
	return errors.Join(err, last)
}
