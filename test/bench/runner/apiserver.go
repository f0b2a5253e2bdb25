package runner

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// etcdQuota is etcd's recommended maximum, in bytes. The default of 2 GiB leaves little
// room for the revisions of 100,000 Subscriptions.
const etcdQuota = 8 << 30

// An APIServer is a running kube-apiserver and etcd with the project's CRDs.
type APIServer struct {
	Client     client.Client // Uncached and without a rate limit.
	Config     *rest.Config
	Kubeconfig string // Path of an administrator's kubeconfig.
	Stop       func() error
}

// StartAPIServer starts a real API server. The caller must stop it.
func (r *Runner) StartAPIServer() (_ *APIServer, err error) {
	env, err := apitest.Environment()
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, env.Stop())
		}
	}()
	env.ControlPlane.Etcd = &envtest.Etcd{}
	env.ControlPlane.Etcd.Configure().Set("quota-backend-bytes", strconv.Itoa(etcdQuota))
	s := &APIServer{Kubeconfig: filepath.Join(r.Dir, "kubeconfig"), Stop: env.Stop}
	if s.Config, err = env.Start(); err != nil {
		return nil, fmt.Errorf("cannot start an API server: %w", err)
	}
	s.Config.QPS = -1
	if s.Client, err = client.New(s.Config, client.Options{Scheme: env.Scheme}); err != nil {
		return nil, fmt.Errorf("cannot create a client: %w", err)
	}
	if err := os.WriteFile(s.Kubeconfig, env.KubeConfig, 0o600); err != nil {
		return nil, fmt.Errorf("cannot write the kubeconfig: %w", err)
	}
	return s, nil
}
