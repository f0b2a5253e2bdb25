package deployed

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/cluster/process"
)

// packageTimeout is how long Crossplane and the node may take to replace the pod.
const packageTimeout = 3 * time.Minute

// Names used by the Crossplane package.
const (
	packageNamespace = "crossplane-system"
	packagePods      = "pkg.crossplane.io/provider=provider-finops"
	provider         = "providers.pkg.crossplane.io/provider-finops"

	// revisionAnnotation numbers each configuration, to detect when Crossplane has
	// updated the Deployment.
	revisionAnnotation = "finops.test/configured"
)

// Packaged is a provider deployed by Crossplane from examples/crossplane. Call
// Install to start it.
type Packaged struct {
	Product

	Package string // Package reference.

	runtime string // The example's DeploymentRuntimeConfig as JSON.
	changes int
}

// NewPackaged returns a provider for the package reference, writing logs to dir.
func NewPackaged(root, dir, reference string) *Packaged {
	p := &Packaged{Product: Product{Root: root, Dir: dir}, Package: reference}
	p.restart = p.apply
	return p
}

// Install applies the examples with the test cluster's endpoints and waits for the
// controller and its webhooks.
func (p *Packaged) Install(ctx context.Context) error {
	replacer := strings.NewReplacer(
		"registry.example.org/provider-finops/provider-finops:v0.1.0", p.Package,
		"postgres://finops:change-me@postgres.databases:5432/finops?sslmode=require", strconv.Quote(p.DSN),
		"http://opencost.opencost:9003", p.OpenCost,
	)
	for _, name := range []string{"credentials.yaml", "provider.yaml", "runtime.yaml"} {
		text, err := os.ReadFile(filepath.Join(p.Root, "examples", "crossplane", name))
		if err != nil {
			return fmt.Errorf("cannot read an example: %w", err)
		}
		file := filepath.Join(p.Dir, name)
		if err := os.WriteFile(file, []byte(replacer.Replace(string(text))), 0o600); err != nil {
			return fmt.Errorf("cannot write a manifest: %w", err)
		}
		if name == "runtime.yaml" { // Applied later, with the clock offset.
			if p.runtime, err = p.Kubectl.Run(ctx, "create", "--dry-run=client", "--output=json", "-f", file); err != nil {
				return err
			}
			continue
		}
		if _, err := p.Kubectl.Run(ctx, "apply", "-f", file); err != nil {
			return err
		}
	}
	return p.apply(ctx)
}

// apply updates the DeploymentRuntimeConfig and waits for the rollout.
func (p *Packaged) apply(ctx context.Context) error {
	p.changes++
	runtime, err := p.copyRuntime()
	if err != nil {
		return err
	}
	spec := nestedObject(runtime, "spec", "deploymentTemplate", "spec")
	spec["strategy"] = object{"type": "Recreate"} // Controllers with different clocks must not overlap.
	nestedObject(spec, "template", "metadata", "annotations")[revisionAnnotation] = strconv.Itoa(p.changes)
	_, controller := findByName(nestedObject(spec, "template", "spec")["containers"], "package-runtime")
	if controller == nil {
		return errors.New(`examples/crossplane/runtime.yaml has no container "package-runtime"`)
	}
	args, _ := controller["args"].([]any)
	for _, a := range p.arguments() {
		args = append(args, a)
	}
	env, _ := controller["env"].([]any)
	controller["args"] = args
	controller["env"] = p.environment().mergeEnv(env)
	file := filepath.Join(p.Dir, "runtime.json")
	if err := writeJSON(file, runtime); err != nil {
		return err
	}
	if _, err := p.Kubectl.Run(ctx, "apply", "-f", file); err != nil {
		return err
	}
	return p.ready(ctx)
}

func (p *Packaged) copyRuntime() (object, error) {
	var runtime object
	if err := json.Unmarshal([]byte(p.runtime), &runtime); err != nil {
		return nil, fmt.Errorf("cannot read the DeploymentRuntimeConfig: %w", err)
	}
	return runtime, nil
}

// checkRollout returns nil once the current revision's Deployment has the latest
// configuration and is available.
func (p *Packaged) checkRollout(ctx context.Context) error {
	revision, err := p.Kubectl.Run(ctx, "get", provider, "--output=jsonpath={.status.currentRevision}")
	if err != nil {
		return err
	}
	var deployment struct {
		Metadata struct{ Generation int }
		Spec     struct {
			Template struct {
				Metadata struct{ Annotations map[string]string }
			}
		}
		Status struct{ ObservedGeneration, Replicas, UpdatedReplicas, AvailableReplicas int }
	}
	if err := p.Kubectl.Get(ctx, &deployment, "deployment", revision, "-n", packageNamespace); err != nil {
		return err
	}
	got := deployment.Spec.Template.Metadata.Annotations[revisionAnnotation]
	want := strconv.Itoa(p.changes)
	if got != want {
		return fmt.Errorf("the Deployment of revision %s has configuration %q, want %q", revision, got, want)
	}
	if s := deployment.Status; s.ObservedGeneration < deployment.Metadata.Generation || s.Replicas != 1 || s.UpdatedReplicas != 1 || s.AvailableReplicas != 1 {
		return fmt.Errorf("the Deployment of revision %s has %d pods, %d of them new, %d ready", revision, s.Replicas, s.UpdatedReplicas, s.AvailableReplicas)
	}
	return nil
}

// ready waits for the rollout and the webhooks, and starts streaming logs.
func (p *Packaged) ready(ctx context.Context) error {
	waiting, cancel := context.WithTimeout(ctx, packageTimeout)
	defer cancel()
	if err := process.WaitFor(waiting, "the controller's pod", p.checkRollout); err != nil {
		description, describeErr := p.Kubectl.Run(ctx, "describe", provider, "providerrevisions.pkg.crossplane.io,pods", "-n", packageNamespace)
		logs, logsErr := p.Kubectl.Run(ctx, "logs", "-n", packageNamespace, "-l", packagePods, "--tail=15")
		return errors.Join(fmt.Errorf("%w\n%s%s", err, description, logs), describeErr, logsErr)
	}
	return p.followLogs(ctx, packageNamespace, packagePods)
}
