package apitest

import (
	"archive/zip"
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

const startPollInterval = 100 * time.Millisecond

// template returns a zip archive of etcd's data directory after an API server has created
// its default objects and the CRDs, which saves a quarter of a start's CPU time. All test
// processes share it through the user's cache.
var template = sync.OnceValues(func() ([]byte, error) {
	env, err := Environment()
	if err != nil {
		return nil, err
	}
	name, err := templateName(env)
	if err != nil {
		return nil, err
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return nil, fmt.Errorf("cannot find a cache directory, set XDG_CACHE_HOME: %w", err)
	}
	return cached(filepath.Join(cache, "provider-finops", "apitest", name), func() ([]byte, error) {
		return createTemplate(env)
	})
})

// startFromTemplate starts env, an [Environment], with a copy of the template in the
// empty directory etcdDir. The caller stops env, also after an error.
func startFromTemplate(env *envtest.Environment, etcdDir string) error {
	archive, err := template()
	if err != nil {
		return fmt.Errorf("cannot prepare the template of etcd's data: %w", err)
	}
	if err := extract(archive, etcdDir); err != nil {
		return fmt.Errorf("cannot copy the template of etcd's data: %w", err)
	}
	crds := env.CRDs
	env.CRDs = nil // envtest would update them.
	env.ControlPlane.Etcd = &envtest.Etcd{DataDir: etcdDir}
	cfg, err := env.Start()
	if err != nil {
		return err
	}
	if err := waitUntilReady(cfg); err != nil {
		return fmt.Errorf("the API server is not ready: %w", err)
	}
	return envtest.WaitForCRDs(cfg, crds, envtest.CRDInstallOptions{MaxTime: controlPlaneTimeout, PollInterval: startPollInterval})
}

// waitUntilReady waits for /readyz. envtest checks only /healthz, which passes before the
// informers of authorization and admission have synced.
func waitUntilReady(cfg *rest.Config) error {
	c, err := discovery.NewDiscoveryClientForConfig(cfg)
	if err != nil {
		return err
	}
	var last error
	err = wait.PollUntilContextTimeout(context.Background(), startPollInterval, controlPlaneTimeout, true, func(ctx context.Context) (bool, error) {
		last = c.RESTClient().Get().AbsPath("/readyz").Do(ctx).Error()
		return last == nil, nil
	})
	return errors.Join(err, last)
}

// templateName identifies the CRDs and the server binaries of env.
func templateName(env *envtest.Environment) (string, error) {
	hash := sha256.New()
	if err := json.NewEncoder(hash).Encode(env.CRDs); err != nil {
		return "", fmt.Errorf("cannot encode the CRDs: %w", err)
	}
	for _, program := range []string{ // envtest gives precedence to these variables.
		cmp.Or(os.Getenv("TEST_ASSET_ETCD"), filepath.Join(env.BinaryAssetsDirectory, "etcd")),
		cmp.Or(os.Getenv("TEST_ASSET_KUBE_APISERVER"), filepath.Join(env.BinaryAssetsDirectory, "kube-apiserver")),
	} {
		info, err := os.Stat(program)
		if err != nil {
			return "", fmt.Errorf("cannot find a control plane binary: %w", err)
		}
		fmt.Fprintln(hash, program, info.Size(), info.ModTime().UnixNano())
	}
	return fmt.Sprintf("etcd-%.8x.zip", hash.Sum(nil)), nil
}

// createTemplate starts and stops env, and archives its data. Compression removes the
// 64 MB that etcd preallocates for its log.
func createTemplate(env *envtest.Environment) ([]byte, error) {
	dir, err := os.MkdirTemp("", "apitest-etcd-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	env.ControlPlane.Etcd = &envtest.Etcd{DataDir: dir}
	env.CRDInstallOptions.MaxTime = controlPlaneTimeout
	cfg, err := env.Start()
	if err == nil {
		err = waitUntilReady(cfg)
	}
	if err := errors.Join(err, env.Stop()); err != nil {
		return nil, err
	}
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	if err := errors.Join(w.AddFS(os.DirFS(dir)), w.Close()); err != nil {
		return nil, err
	}
	return archive.Bytes(), nil
}

func extract(archive []byte, dir string) error {
	files, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	if err != nil {
		return err
	}
	if err := os.CopyFS(dir, files); err != nil {
		return err
	}
	return os.Chmod(dir, 0o700) // etcd requires it.
}

// cached returns the content of a file, and calls create if it is missing. Concurrent
// processes create it once, and a killed one leaves no partial content.
func cached(file string, create func() ([]byte, error)) ([]byte, error) {
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return nil, err
	}
	lock, err := os.OpenFile(file+".lock", os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	defer func() { _ = lock.Close() }() // Releases the lock.
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		return nil, fmt.Errorf("cannot lock %s: %w", lock.Name(), err)
	}
	content, err := os.ReadFile(file)
	if !errors.Is(err, fs.ErrNotExist) {
		return content, err
	}
	content, err = create()
	if err != nil {
		return nil, err
	}
	if err := os.WriteFile(file+".partial", content, 0o600); err != nil {
		return nil, err
	}
	return content, os.Rename(file+".partial", file)
}
