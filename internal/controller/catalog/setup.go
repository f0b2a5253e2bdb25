// Package catalog registers the component catalog's controllers with a manager.
package catalog

import (
	"context"
	"fmt"

	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/registries"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/lock"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/options"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/profile"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/refcount"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/registry"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/registrybinding"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/release"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/rendertask"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/target"
)

// controllers are set up in this order.
var controllers = []struct {
	name  string
	setup func(ctrl.Manager, options.Options) error
}{
	{"lock", lock.Setup},
	{"refcount", refcount.Setup},
	{"registry", registry.Setup},
	{"registrybinding", registrybinding.Setup},
	{"release", release.Setup},
	{"profile", profile.Setup},
	{"rendertask", rendertask.Setup},
	{"target", target.Setup},
}

// Setup adds all catalog controllers to the manager, which may already be running.
// All catalog kinds must be served.
func Setup(mgr ctrl.Manager, o options.Options) error {
	o.Registries = registries.NewPool(mgr.GetAPIReader(), o.Clock)
	if err := objects.AddIndexes(context.Background(), mgr.GetFieldIndexer()); err != nil {
		return err
	}
	for _, c := range controllers {
		if err := c.setup(mgr, o); err != nil {
			return fmt.Errorf("cannot set up the %s controller: %w", c.name, err)
		}
	}

	return nil
}
