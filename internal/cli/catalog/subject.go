package catalog

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/catalog/inventory"
	"github.com/provider-finops/provider-finops/internal/cli/plugin"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
)

const subjectHelp = `

SUBJECT is one of:
  release NAME                           a Release; NAME alone means the same
  cv NAME                                a ComponentVersion, by its object name
  [cv] COMPONENT:VERSION                 the same, as in example.com/app:1.0.0 or app:1.0.0
  oci://HOST[/PATH]//COMPONENT:VERSION   a version in a registry; needs no cluster`

var (
	releaseKinds = []string{"release", "releases", "rel"}
	versionKinds = []string{"cv", "componentversion", "componentversions"}
)

// A query holds the flags and results of a command that reads a catalog.
type query struct {
	*options

	connection registryFlags
	public     []string
	target     string

	inventory *inventory.Inventory
	trees     []inventory.Tree
	source    *inventory.Registry // Set if the subject is in a registry.
}

func (q *query) addFlags(cmd *cobra.Command) {
	q.connection.add(cmd)
	cmd.Flags().StringSliceVar(&q.public, "public-catalogs", nil, "The controller's public `NAMESPACES` (default: those that locks refer to)")
}

// subjectCommand completes a command that takes a SUBJECT, which is loaded before run.
func (q *query) subjectCommand(cmd *cobra.Command, run func(context.Context) error) *cobra.Command {
	cmd.Long = cmd.Short + "." + subjectHelp
	cmd.Args = cobra.RangeArgs(1, 2)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := q.load(cmd.Context(), args); err != nil {
			return err
		}
		return run(cmd.Context())
	}
	cmd.Flags().StringVar(&q.target, "target", "", "For a Release, use only this `TARGET`")
	q.addFlags(cmd)
	return cmd
}

// parseSubject accepts KIND NAME, KIND/NAME as printed by kubectl -o name, and NAME.
func parseSubject(args []string) (name string, isRelease bool, _ error) {
	kind, name, _ := strings.Cut(strings.Join(args, "/"), "/")
	kind = strings.TrimSuffix(strings.ToLower(kind), "."+catalog.Group)
	switch known := slices.Contains(releaseKinds, kind) || slices.Contains(versionKinds, kind); {
	case known && name == "":
		return "", false, fmt.Errorf("a name must follow %q", args[0])
	case known:
		return name, slices.Contains(releaseKinds, kind), nil
	case len(args) > 1:
		return "", false, fmt.Errorf("unknown kind %q: use release or cv", args[0])
	}
	return args[0], !strings.ContainsAny(args[0], ":/"), nil
}

func (q *query) load(ctx context.Context, args []string) error {
	q.inventory = inventory.New(q.public)
	name, isRelease, err := parseSubject(args)
	if err != nil {
		return err
	}
	switch {
	case isRelease:
		if err := q.connect(); err != nil {
			return err
		}
		q.trees, err = q.inventory.AddRelease(ctx, q.cluster, catalog.Ref{Namespace: q.namespace, Name: name}, q.target)
		return err
	case q.target != "":
		return errors.New("--target applies only to a Release")
	case strings.Contains(name, "//"):
		name, err = q.loadRegistry(ctx, name)
		if err != nil {
			return err
		}
		if err := q.inventory.AddDependencies(ctx, []inventory.Registry{*q.source}); err != nil {
			return err
		}
	default:
		if err := q.connect(); err != nil {
			return err
		}
		if err := q.inventory.AddNamespace(ctx, q.cluster, q.namespace); err != nil {
			return err
		}
	}
	ref, err := q.inventory.Find(name)
	if err != nil {
		return err
	}
	q.trees = []inventory.Tree{q.inventory.Tree(ref)}
	return nil
}

// loadRegistry reads REGISTRY[//COMPONENT[:VERSION]] and returns what follows the "//".
func (q *query) loadRegistry(ctx context.Context, text string) (name string, _ error) {
	if i := strings.LastIndex(text, "//"); i > 0 && text[i-1] != ':' {
		name = text[i+2:]
		text = text[:i]
	}
	var id entry.ID
	id.Component, id.Version, _ = strings.Cut(name, ":")
	if name != "" && !ocm.IsComponentName(id.Component) {
		return "", errors.New("a full component name must follow //, as in oci://registry.example.com//example.com/app:1.0.0")
	}
	r, err := q.connection.open(ctx, q.Environment, text)
	if err != nil {
		return "", err
	}
	q.source = &r
	if name == "" {
		return "", q.inventory.AddRegistry(ctx, r)
	}
	return name, q.inventory.AddComponent(ctx, r, id)
}

// connect sets the cluster client and the default namespace. It sends no request.
func (o *options) connect() (err error) {
	if o.namespace == "" {
		if o.namespace, _, err = o.kube.ToRawKubeConfigLoader().Namespace(); err != nil {
			return fmt.Errorf("cannot load the kubeconfig: %w", err)
		}
	}
	o.cluster, err = plugin.Client(o.kube, inventory.AddToScheme)
	return err
}
