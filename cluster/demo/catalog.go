package demo

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"regexp"

	"github.com/provider-finops/provider-finops/cluster/installation"
	"github.com/provider-finops/provider-finops/cluster/internal/project"
	"github.com/provider-finops/provider-finops/cluster/internal/statedir"
	"github.com/provider-finops/provider-finops/cluster/process"
)

const catalogUsage = `
The cluster is still running. In another terminal:

  cd %s
  eval "$(%s attach catalog)"   # configures kubectl and solarctl, and sets $REGISTRY

  kubectl get solar -n catalog
  kubectl solar explain cert-manager:1.15.1 -n catalog
  kubectl solar lint namespace/catalog

Logs: %s
To stop and remove everything: Ctrl-C here, or kill %d
`

// A catalogDemo holds the state of one run of RunCatalog.
type catalogDemo struct {
	*printer
	*installation.Catalog

	project project.Project
	dir     string // State directory, with the programs and logs.
}

// RunCatalog is like Run for the component catalog: it goes from an empty registry to a
// published release.
func RunCatalog(ctx context.Context, o Options) error {
	return withCatalog(ctx, o, func(d *catalogDemo) error {
		for _, step := range catalogSteps {
			d.heading(step.title)
			d.printf("%s", step.summary)
			for _, a := range step.actions {
				if err := d.perform(ctx, a); err != nil {
					return err
				}
			}
		}
		if o.Keep {
			return d.keepRunning(ctx)
		}
		return nil
	})
}

// withCatalog calls run with an empty catalog and registry. On failure it keeps the logs.
func withCatalog(ctx context.Context, o Options, run func(*catalogDemo) error) (err error) {
	d := &catalogDemo{printer: newPrinter(o.Out, true), project: project.Project{Root: o.Root, WorkDir: cmp.Or(o.WorkDir, o.Root), Provider: o.Provider}}
	if d.dir, err = statedir.Begin(d.project.WorkDir, "catalog"); err != nil {
		return err
	}
	if err = d.start(ctx); err == nil {
		err = run(d)
		d.Stop()
	}
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("%w\nlogs are in %s", err, d.dir)
	}
	_ = os.RemoveAll(d.dir) // Best effort; "make clean" removes leftovers.
	if err != nil {
		return context.Cause(ctx)
	}
	return nil
}

func (d *catalogDemo) start(ctx context.Context) error {
	d.heading("Start a test cluster")
	binary, err := d.project.LinkCatalogPrograms(ctx, d.dir, indented{d.out})
	if err != nil {
		return err
	}
	d.Catalog, err = installation.StartCatalog(ctx, installation.CatalogOptions{
		Root: d.project.Root, Dir: d.dir, Binary: binary, Flags: []string{"--settle=500ms"}, Progress: indented{d.out},
	})
	if err != nil {
		return err
	}
	d.printf("Kubernetes, the catalog controller and an OCI registry (REGISTRY=%s) are running on loopback.", d.Registry.Address)
	return nil
}

func (d *catalogDemo) perform(ctx context.Context, a action) error {
	d.command(a.command)
	expected := regexp.MustCompile(a.await)
	attempt := func() error {
		output, err := d.shell(ctx, a.command)
		switch {
		case err != nil:
			return fmt.Errorf("%s: %w", a.command, err)
		case !expected.MatchString(output):
			return fmt.Errorf("%s: its output does not match %s:\n%s", a.command, expected, output)
		}
		d.output(output)
		return nil
	}
	if a.await == "" {
		return attempt()
	}
	return retry(ctx, attempt)
}

// shell runs a script against the test cluster, without the user's registry credentials.
func (d *catalogDemo) shell(ctx context.Context, script string) (string, error) {
	cmd := process.Command(ctx, "sh", "-ec", script)
	cmd.Dir = d.project.Root
	cmd.Env = append(d.Kubectl.Environment(), "REGISTRY="+d.Registry.Address, "DOCKER_CONFIG="+d.dir,
		"PATH="+d.dir+":"+d.Testbed.Tools.Dir+":"+os.Getenv("PATH"))
	output, err := cmd.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%w\n%s", err, output)
	}
	return string(output), nil
}

func (d *catalogDemo) keepRunning(ctx context.Context) error {
	harness, err := os.Executable()
	if err != nil {
		return fmt.Errorf("cannot find the harness executable: %w", err)
	}
	if err := d.Publish(); err != nil {
		return err
	}
	_, _ = fmt.Fprintf(d.out, catalogUsage, d.project.WorkDir, harness, d.dir, os.Getpid())
	return d.Wait(ctx)
}
