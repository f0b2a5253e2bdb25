package controlplane

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/cluster/internal/cputime"
)

// defaultAccountKey is left out of a checkpoint, so that its return shows that the
// controllers are running again.
const defaultAccountKey = registry + "serviceaccounts/default/default"

// Checkpoint records the stored objects for Reset.
func (c *ControlPlane) Checkpoint(ctx context.Context) (err error) {
	if c.checkpoint, err = c.readObjects(ctx); err != nil {
		return err
	}
	maps.DeleteFunc(c.checkpoint, func(key string, _ []byte) bool {
		return key == defaultAccountKey || strings.HasPrefix(key, registry+"events/")
	})
	return nil
}

// Reset restores the objects of the last Checkpoint, without Events, and restarts the
// controller manager. It writes to etcd, so finalizers and admission do not apply, and
// the API server's caches follow through their watches. Stop all other clients first.
//
// It fails if a CRD or an APIService has changed, because discovery would lag behind.
// After an error, the control plane can only be stopped.
func (c *ControlPlane) Reset(ctx context.Context) error {
	if c.checkpoint == nil || c.host.Address != "" {
		return errors.New("cannot reset a control plane that has a node or no checkpoint")
	}
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	c.stopControllerManager() // It would act on a partly restored state.
	for _, p := range c.processes {
		cputime.Add(ctx, p.CPU)
	}
	current, err := c.readObjects(ctx)
	if err != nil {
		return err
	}
	changed := changedKeys(c.checkpoint, current)
	if i := slices.IndexFunc(changed, definesAPI); i >= 0 {
		return fmt.Errorf("the served APIs have changed: %s", strings.TrimPrefix(changed[i], registry))
	}
	for _, key := range changed {
		if err := c.writeObject(ctx, key, c.checkpoint[key]); err != nil {
			return err
		}
	}
	if err := c.runControllerManager(ctx); err != nil {
		return err
	}
	return c.waitForControllers(ctx)
}

// changedKeys returns the sorted keys that were added, modified or deleted.
func changedKeys(before, after objects) []string {
	var changed []string
	for key, value := range after {
		if !bytes.Equal(before[key], value) {
			changed = append(changed, key)
		}
	}
	for key := range before {
		if after[key] == nil {
			changed = append(changed, key)
		}
	}
	slices.Sort(changed)
	return changed
}

func definesAPI(key string) bool {
	return strings.HasPrefix(key, registry+"apiextensions.k8s.io/") || strings.HasPrefix(key, registry+"apiregistration.k8s.io/")
}
