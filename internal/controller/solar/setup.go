// Package solar registers the component catalog's controllers with a manager.
package solar

import (
	"context"
	"fmt"

	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/registries"
	"github.com/provider-finops/provider-finops/internal/controller/solar/lock"
	"github.com/provider-finops/provider-finops/internal/controller/solar/options"
	"github.com/provider-finops/provider-finops/internal/controller/solar/profile"
	"github.com/provider-finops/provider-finops/internal/controller/solar/refcount"
	"github.com/provider-finops/provider-finops/internal/controller/solar/registry"
	"github.com/provider-finops/provider-finops/internal/controller/solar/registrybinding"
	"github.com/provider-finops/provider-finops/internal/controller/solar/release"
	"github.com/provider-finops/provider-finops/internal/controller/solar/rendertask"
	"github.com/provider-finops/provider-finops/internal/controller/solar/target"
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
