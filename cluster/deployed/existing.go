package deployed

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/provider-finops/provider-finops/cluster/product"
)

// Existing is a provider that a user installed from the plain manifests, in any
// version and possibly customized. Restore undoes changes to its controller.
type Existing struct {
	Product

	deployment object // Original state.
	changed    bool
}

// NewExisting returns the provider in kubectl's cluster, writing files to dir.
// Call Discover before using it.
func NewExisting(kubectl product.Kubectl, root, dir string) *Existing {
	f := &Existing{Product: Product{Kubectl: kubectl, Root: root, Dir: dir}}
	f.restart = f.patch
	return f
}

// Discover reads the controller's Deployment and checks that a charge CostJob
// exists. Only its runs remove the finalizer of a deleted Subscription, so without
// one the test namespaces would never be deleted.
func (f *Existing) Discover(ctx context.Context) error {
	if err := f.Kubectl.Get(ctx, &f.deployment, deployment, "-n", product.Namespace); err != nil {
		return fmt.Errorf("cannot find the controller; install provider-finops from cluster/install first: %w", err)
	}
	charges, err := f.Kubectl.Run(ctx, "get", "costjobs.finops.stakater.com", "--all-namespaces",
		`--output=jsonpath={.items[?(@.spec.type=="SubscriptionChargeCollection")].metadata.name}`)
	switch {
	case err != nil:
		return fmt.Errorf("cannot list CostJobs: %w", err)
	case charges == "":
		return errors.New("cannot run tests in this cluster: create a CostJob of type SubscriptionChargeCollection first, or test Subscriptions will never be released")
	}
	return nil
}

// Restore reverts any changes to the controller's Deployment.
func (f *Existing) Restore(ctx context.Context) error {
	if !f.changed {
		return nil
	}
	f.settings = settings{}
	f.offset.Store(0)
	return f.patch(ctx)
}

// patch applies the test's flags, variables and clock offset (simulated time minus
// real time) on top of the original Deployment.
func (f *Existing) patch(ctx context.Context) error {
	f.changed = true
	spec := nestedObject(f.deployment, "spec", "template", "spec")
	i, manager := findByName(spec["containers"], "manager")
	if manager == nil {
		return errors.New(`the controller's Deployment has no container "manager"`)
	}
	args, _ := manager["args"].([]any)
	args = slices.Clone(args)
	for _, a := range f.arguments() {
		args = append(args, a)
	}
	env, _ := manager["env"].([]any)
	patch := []object{
		{"op": "replace", "path": fmt.Sprintf("/spec/template/spec/containers/%d/args", i), "value": args},
		{"op": "replace", "path": fmt.Sprintf("/spec/template/spec/containers/%d/env", i), "value": f.settings.mergeEnv(env)},
		{"op": "replace", "path": "/spec/strategy", "value": object{"type": "Recreate"}}, // Never run two clocks at once.
	}
	if len(f.arguments()) == 0 && len(f.settings.variables) == 0 {
		patch[2]["value"] = nestedObject(f.deployment, "spec")["strategy"]
	}
	file := filepath.Join(f.Dir, "deployment-patch.json")
	if err := writeJSON(file, patch); err != nil {
		return err
	}
	if _, err := f.Kubectl.Run(ctx, "patch", deployment, "-n", product.Namespace, "--type=json", "--patch-file="+file); err != nil {
		return err
	}
	return f.ready(ctx)
}

// mergeEnv returns a copy of env with the settings' variables added or replaced.
func (s settings) mergeEnv(env []any) []any {
	env = slices.DeleteFunc(slices.Clone(env), func(v any) bool { return s.sets(name(v)) })
	for _, v := range s.entries() {
		env = append(env, v)
	}
	return env
}
