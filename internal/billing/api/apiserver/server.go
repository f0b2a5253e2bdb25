// Package apiserver runs the billing API as an aggregated API server: kube-apiserver
// authenticates each caller and proxies the request here.
//
// While an APIService is unavailable, no namespace in the cluster finishes deleting.
// Startup, readiness and discovery therefore never use PostgreSQL or wait for a query.
package apiserver

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"golang.org/x/sync/errgroup"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/endpoints/request"
	coreclient "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/certwatcher"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/api"
	"github.com/provider-finops/provider-finops/internal/billing/audit"
)

const (
	// requestTimeout is below the 60 s after which kube-apiserver cuts off a request.
	requestTimeout  = 50 * time.Second
	headerTimeout   = 10 * time.Second
	idleTimeout     = 2 * time.Minute
	shutdownTimeout = 6 * time.Second
)

// Options configure Serve.
type Options struct {
	Cluster      *rest.Config
	Database     audit.Settings
	Certificates *certwatcher.CertWatcher // Serve starts it.
	MaxQueries   int32                    // Concurrent reports; at least 1.
	Now          func() time.Time
	Log          logr.Logger
}

type server struct {
	authenticator *proxyAuthenticator
	reports       http.Handler
	log           logr.Logger
}

// Serve serves HTTPS on the listener until ctx is canceled.
func Serve(ctx context.Context, listener net.Listener, o Options) error {
	group, ctx := errgroup.WithContext(ctx)
	o.Database.Database.RequiredConns = o.MaxQueries
	db := newDatabase(o.Database)
	defer db.close(ctx)
	handler, err := newServer(ctx, o, db)
	if err != nil {
		return err
	}
	https := &http.Server{
		Handler: handler, ReadHeaderTimeout: headerTimeout, IdleTimeout: idleTimeout, Protocols: &http.Protocols{},
		// The authenticator verifies the client's certificate, against a CA that can change.
		TLSConfig: &tls.Config{MinVersion: tls.VersionTLS12, ClientAuth: tls.RequestClientCert, GetCertificate: o.Certificates.GetCertificate},
	}
	https.Protocols.SetHTTP1(true) // Without HTTP/2, to rule out Rapid Reset attacks.
	group.Go(func() error { return o.Certificates.Start(ctx) })
	group.Go(func() error {
		if err := https.ServeTLS(listener, "", ""); !errors.Is(err, http.ErrServerClosed) {
			return fmt.Errorf("cannot serve the billing API: %w", err)
		}
		return nil
	})

	<-ctx.Done()
	grace, cancel := context.WithTimeout(context.WithoutCancel(ctx), shutdownTimeout)
	defer cancel()
	if https.Shutdown(grace) != nil {
		_ = https.Close() // Aborts the remaining responses.
	}
	return group.Wait()
}

func newServer(ctx context.Context, o Options, db *database) (*server, error) {
	core, err := coreclient.NewForConfig(o.Cluster)
	if err != nil {
		return nil, fmt.Errorf("cannot create the Kubernetes client: %w", err)
	}
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		return nil, err
	}
	access, err := newAdmission(o.Cluster, core.Namespaces(), int64(o.MaxQueries))
	if err != nil {
		return nil, err
	}
	s := &server{log: o.Log, reports: &api.Handler{
		Store: db.open, Now: o.Now, Admit: access.admit,
		Cluster: sync.OnceValues(func() (client.Client, error) { return client.New(o.Cluster, client.Options{Scheme: scheme}) }),
		LogError: func(r *http.Request, err error) {
			o.Log.Error(err, "cannot serve a report", "url", r.URL.String())
		},
	}}
	s.authenticator = startAuthenticator(ctx, core.RESTClient(), o.Log)
	return s, nil
}

func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/readyz" && !s.authenticator.ready() {
		http.Error(w, "ConfigMap kube-system/"+authenticationConfigMap+" has no request-header CA, or was not read yet", http.StatusServiceUnavailable)
		return
	}
	if r.URL.Path == "/healthz" || r.URL.Path == "/readyz" {
		fmt.Fprintln(w, "ok")
		return
	}
	caller, ok, err := s.authenticator.AuthenticateRequest(r)
	if err != nil || !ok {
		s.log.V(1).Info("rejected an unauthenticated request", "client", r.RemoteAddr, "error", err)
		api.WriteStatus(w, api.Errorf(http.StatusUnauthorized, "the billing API accepts requests only through the Kubernetes API server"))
		return
	}
	if strings.TrimSuffix(r.URL.Path, "/") == api.Prefix && r.Method == http.MethodGet {
		writeDiscovery(w)
		return
	}
	ctx, cancel := context.WithTimeout(request.WithUser(r.Context(), caller.User), requestTimeout)
	defer cancel()
	s.reports.ServeHTTP(w, r.WithContext(ctx))
}

// writeDiscovery advertises only the verb get, so that the garbage collector, backup
// tools and GitOps tools do not list reports as if they were objects.
func writeDiscovery(w http.ResponseWriter) {
	list := metav1.APIResourceList{
		TypeMeta:     metav1.TypeMeta{APIVersion: "v1", Kind: "APIResourceList"},
		GroupVersion: api.Group + "/" + api.Version,
	}
	for _, resource := range slices.Sorted(maps.Keys(api.Kinds)) {
		kind := api.Kinds[resource]
		list.APIResources = append(list.APIResources, metav1.APIResource{
			Name: string(resource), SingularName: strings.ToLower(kind), Kind: kind, Namespaced: resource.Namespaced(), Verbs: []string{"get"},
		})
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(list) //nolint:errchkjson // It fails only if the caller is gone.
}
