package crossplane

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/provider-finops/provider-finops/cluster/process"
)

// retryInterval is the delay before a closed watch is restarted.
const retryInterval = time.Second

// A revision is a partial ProviderRevision.
type revision struct {
	Metadata struct {
		Name              string            `json:"name"`
		DeletionTimestamp string            `json:"deletionTimestamp"`
		Labels            map[string]string `json:"labels"`
	} `json:"metadata"`
	Spec struct {
		DesiredState string `json:"desiredState"`
	} `json:"spec"`
}

// A watchEvent is the output format of kubectl get --output-watch-events.
type watchEvent struct {
	Type   string   `json:"type"`
	Object revision `json:"object"`
}

const packageLabel = "pkg.crossplane.io/package"

func (r revision) active() bool {
	return r.Spec.DesiredState == "Active" && r.Metadata.DeletionTimestamp == ""
}

// A Runner runs one package revision at a time, in place of a Deployment.
type Runner interface {
	// Run stops the current revision and starts the named one.
	Run(ctx context.Context, revision string) error

	// Stop stops the current revision, if any.
	Stop()
}

// Follow keeps runner on the Provider's active revision until ctx is cancelled.
// Errors are passed to report.
func (c *Crossplane) Follow(ctx context.Context, pkg string, runner Runner, report func(error)) {
	f := &follower{pkg: pkg, runner: runner, certificates: c.Certificates(pkg), known: map[string]revision{}}
	for ctx.Err() == nil {
		if err := c.watch(ctx, func(event string, r revision) error { return f.onEvent(ctx, event, r) }); err != nil && ctx.Err() == nil {
			report(fmt.Errorf("cannot run package %q: %w", pkg, err))
		}
		select {
		case <-ctx.Done():
		case <-time.After(retryInterval):
		}
	}
}

// watch calls onEvent for each ProviderRevision event.
func (c *Crossplane) watch(ctx context.Context, onEvent func(event string, r revision) error) error {
	k := c.options.Kubectl
	cmd := process.Command(ctx, k.Path, "get", "providerrevisions.pkg.crossplane.io", "--watch", "--output-watch-events", "--output=json")
	cmd.Env = append(os.Environ(), "KUBECONFIG="+k.Kubeconfig, "KUBECACHEDIR="+k.Cache)
	out, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	defer func() { _ = cmd.Wait() }() // kubectl has exited or been cancelled by then.
	for events := json.NewDecoder(out); ; {
		var event watchEvent
		switch err := events.Decode(&event); {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			_ = cmd.Cancel() // Otherwise Wait would block.
			return err
		}
		if err := onEvent(event.Type, event.Object); err != nil {
			_ = cmd.Cancel()
			return err
		}
	}
}

// A follower tracks the revisions of one package.
type follower struct {
	pkg, certificates string
	runner            Runner
	known             map[string]revision
	running           string
}

func (f *follower) onEvent(ctx context.Context, event string, r revision) error {
	if r.Metadata.Labels[packageLabel] != f.pkg {
		return nil
	}
	f.known[r.Metadata.Name] = r
	if event == "DELETED" {
		delete(f.known, r.Metadata.Name)
	}
	wanted := ""
	for name, r := range f.known {
		if r.active() {
			wanted = name
		}
	}
	switch wanted {
	case f.running:
		return nil
	case "":
		f.runner.Stop()
		f.running = ""
		return nil
	}
	if err := f.waitForCertificate(ctx); err != nil {
		return err
	}
	if err := f.runner.Run(ctx, wanted); err != nil {
		return err
	}
	f.running = wanted
	return nil
}

// waitForCertificate blocks until the TLS files exist, like a pod that mounts a Secret.
func (f *follower) waitForCertificate(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, installTimeout)
	defer cancel()
	return process.WaitFor(ctx, "the certificate of package "+f.pkg, func(context.Context) error {
		for _, file := range []string{"tls.crt", "tls.key"} {
			if _, err := os.Stat(f.certificates + "/" + file); err != nil {
				return err
			}
		}
		return nil
	})
}
