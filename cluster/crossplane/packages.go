package crossplane

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// Package is the name of the installed provider package.
const Package = "provider-finops"

// notInPackage matches the RBAC manifests, which a package may not contain. Users
// apply them separately.
const notInPackage = "rbac/*"

// Reference returns a package's reference in the local registry.
func Reference(name, version string) string {
	return registryAddress + "/provider-finops/" + name + ":" + version
}

// A Build holds the inputs of BuildPackage.
type Build struct {
	Folder string // Directory that contains crossplane.yaml.
	Ignore string // Pattern of files to exclude.
	Image  string // Optional runtime image tarball.
	Output string // File to write.
}

// BuildPackage writes a package and returns its reproducible digest.
func BuildPackage(ctx context.Context, tool toolbox.Toolbox, b Build) (digest string, err error) {
	args := []string{"build", "--root=" + b.Folder, "--ignore=" + b.Ignore, "--output=" + b.Output}
	if b.Image != "" {
		args = append(args, "--image="+b.Image)
	}
	return output(process.Command(ctx, tool.Path("pkgtool"), args...))
}

// Push uploads a package file to the local registry.
func (c *Crossplane) Push(ctx context.Context, file, name, version string) error {
	return process.WaitFor(ctx, "the registry", func(ctx context.Context) error {
		_, err := output(process.Command(ctx, c.tools.Pkgtool.Path("pkgtool"), "push", "--file="+file, Reference(name, version)))
		return err
	}, c.processes...)
}

// Install installs a Provider or Function from the local registry and waits until
// it is Healthy.
func (c *Crossplane) Install(ctx context.Context, kind, name, version string) error {
	file := c.file(name + ".json")
	manifest := fmt.Sprintf(`{"apiVersion":"pkg.crossplane.io/v1","kind":%q,"metadata":{"name":%q},"spec":{"package":%q}}`,
		kind, name, Reference(name, version))
	if err := os.WriteFile(file, []byte(manifest), 0o600); err != nil {
		return fmt.Errorf("cannot write a manifest: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, installTimeout)
	defer cancel()
	for _, args := range [][]string{
		{"apply", "-f", file},
		{"wait", "--for=condition=Healthy", "-f", file, "--timeout=" + installTimeout.String()},
	} {
		if _, err := c.options.Kubectl.Run(ctx, args...); err != nil {
			return err
		}
	}
	return nil
}

// BuildProvider builds the provider-finops package and returns its digest.
func BuildProvider(ctx context.Context, root, image, file string, progress io.Writer) (digest string, err error) {
	tool, err := toolbox.Pkgtool(ctx, root, progress)
	if err != nil {
		return "", err
	}
	return BuildPackage(ctx, tool, Build{Folder: filepath.Join(root, "package"), Ignore: notInPackage, Image: image, Output: file})
}

func output(cmd *exec.Cmd) (string, error) {
	out, err := cmd.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%w: %s", err, out)
	}
	return strings.TrimSpace(string(out)), nil
}
