package catalog

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/catalog/constructor"
	"github.com/provider-finops/provider-finops/internal/clients/oci"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

type pushResult struct {
	Component string `json:"component"`
	Version   string `json:"version"`
	Digest    string `json:"digest"`
	Result    string `json:"result"`
}

func pushCommand(o *options) *cobra.Command {
	var (
		connection  registryFlags
		build       constructor.Options
		destination string
		force       bool
	)
	cmd := &cobra.Command{
		Use:     "push PATH... --registry REGISTRY",
		Short:   "Build component versions and push them to a registry",
		Long:    "Build component versions and push them to a registry.\n\nPATH is an OCM component constructor file, a directory with a " + constructor.FileName + ", or - for standard input.",
		Example: "  solarctl package push examples/catalog/base --registry registry.example.com/components",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, paths []string) error {
			if connection.passwordStdin && slices.Contains(paths, "-") {
				return errors.New("standard input cannot hold both the password and the components: name a file")
			}
			registry, err := connection.open(cmd.Context(), o.Environment, destination)
			if err != nil {
				return err
			}
			artifacts, err := o.build(paths, build)
			if err != nil {
				return err
			}
			results, err := push(cmd.Context(), registry.Client, registry.SubPath, artifacts, force)
			if err != nil {
				return err
			}
			return o.print(map[string]any{"items": results}, func(w io.Writer) {
				t := newTable("COMPONENT", "VERSION", "RESULT", "DIGEST")
				for _, r := range results {
					t.Row(r.Component, r.Version, r.Result, r.Digest)
				}
				t.Print(w)
			})
		},
	}
	cmd.Flags().StringVar(&destination, "registry", "", "The destination, as `HOST[:PORT][/PATH]`")
	cmd.Flags().BoolVar(&force, "force", false, "Replace versions that exist with different content")
	_ = cmd.MarkFlagRequired("registry") // It fails only for an unknown flag.
	addBuildFlags(cmd, &build)
	connection.add(cmd)
	return cmd
}

func addBuildFlags(cmd *cobra.Command, build *constructor.Options) {
	cmd.Flags().StringVar(&build.Version, "version", "", "The `VERSION` of components that state none")
	cmd.Flags().StringToStringVar(&build.Variables, "var", nil, "Replace ${NAME} in the constructor file: `NAME=VALUE`")
}

func (o *options) build(paths []string, build constructor.Options) (all []*ocm.Artifact, _ error) {
	build.Stdin = o.Stdin
	sources := map[string]string{}
	for _, path := range paths {
		artifacts, err := constructor.Load(path, build)
		if err != nil {
			return nil, err
		}
		for _, a := range artifacts {
			key := a.Component + ":" + ocm.Tag(a.Version)
			if first, ok := sources[key]; ok {
				return nil, fmt.Errorf("%s: %s is already defined in %s", path, key, first)
			}
			sources[key] = path
		}
		all = append(all, artifacts...)
	}
	return all, nil
}

// push checks every version before it uploads one, so that a refusal changes nothing.
func push(ctx context.Context, registry *oci.Client, subPath string, artifacts []*ocm.Artifact, force bool) ([]pushResult, error) {
	results := make([]pushResult, len(artifacts))
	for i, a := range artifacts {
		r := pushResult{Component: a.Component, Version: a.Version, Digest: a.Manifest.Describe().Digest.String()}
		switch existing, err := registry.ResolveForPush(ctx, ocm.Repository{SubPath: subPath, Component: a.Component}.Path(), ocm.Tag(a.Version)); {
		case problem.ReasonOf(err) == problem.NotFound:
			r.Result = "pushed"
		case err != nil:
			return nil, err
		case existing == r.Digest:
			r.Result = "unchanged"
		case force:
			r.Result = "replaced"
		default:
			return nil, findingsf("%s:%s exists with different content, so nothing was pushed: use a new version, or --force to replace it", a.Component, a.Version)
		}
		results[i] = r
	}
	for i, a := range artifacts {
		if results[i].Result == "unchanged" {
			continue
		}
		if err := registry.Push(ctx, subPath, a); err != nil {
			return nil, fmt.Errorf("stopped at %s:%s, after %d of %d versions: %w", a.Component, a.Version, i, len(artifacts), err)
		}
	}
	return results, nil
}
