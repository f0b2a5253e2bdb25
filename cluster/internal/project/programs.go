package project

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
)

// File names of the project's programs.
const (
	ProviderName = "provider-finops"
	PluginName   = "kubectl-finops"

	// The catalog's CLI is one program with two names.
	CatalogCLIName    = "solarctl"
	CatalogPluginName = "kubectl-solar"
)

// findProvider returns the absolute path of the given binary. By default it looks
// on PATH, then beside the harness, as in an unpacked release archive.
func findProvider(given string) (string, error) {
	if given != "" {
		local, err := filepath.Abs(given)
		if path := firstExecutable(local, given); err == nil && path != "" {
			return path, nil
		}
		return "", fmt.Errorf("invalid --provider: %q is not an executable file", given)
	}
	harness, err := os.Executable()
	if err != nil {
		return "", fmt.Errorf("cannot find the harness executable: %w", err)
	}
	if path := firstExecutable(ProviderName, filepath.Join(filepath.Dir(harness), ProviderName)); path != "" {
		return path, nil
	}
	return "", errors.New("cannot find provider-finops: add it to PATH, or pass its path with --provider")
}

// firstExecutable returns the path of the first candidate that exists, or "".
// Bare names are looked up on PATH.
func firstExecutable(candidates ...string) string {
	for _, candidate := range candidates {
		if path, err := exec.LookPath(candidate); err == nil {
			return path
		}
	}
	return ""
}

// LinkPrograms makes the provider and the kubectl plugin available in dir and
// returns the provider's path there. With a prebuilt provider, the plugin is
// taken from the same directory or from PATH, and left out if it is in neither.
func (p Project) LinkPrograms(ctx context.Context, dir string, progress io.Writer) (string, error) {
	if p.Provider == "" {
		return filepath.Join(dir, ProviderName), Build(ctx, p.Root, dir, progress, ProviderName, PluginName)
	}
	provider, err := p.LinkProvider(ctx, dir, progress)
	if plugin := p.installedProgram(PluginName); plugin != "" {
		err = errors.Join(err, os.Symlink(plugin, filepath.Join(dir, PluginName)))
	}
	return provider, err
}

// LinkCatalogPrograms is like LinkPrograms, with the catalog's CLI in place of the
// billing plugin.
func (p Project) LinkCatalogPrograms(ctx context.Context, dir string, progress io.Writer) (provider string, err error) {
	if provider, err = p.LinkProvider(ctx, dir, progress); err != nil {
		return "", err
	}
	return provider, p.LinkCatalogCLI(ctx, dir, progress)
}

// LinkProvider is like LinkPrograms for the provider alone.
func (p Project) LinkProvider(ctx context.Context, dir string, progress io.Writer) (string, error) {
	provider := filepath.Join(dir, ProviderName)
	if p.Provider == "" {
		return provider, Build(ctx, p.Root, dir, progress, ProviderName)
	}
	_, _ = fmt.Fprintln(progress, "using", p.Provider)
	return provider, os.Symlink(p.Provider, provider)
}

// LinkCatalogCLI makes solarctl and kubectl-solar available in dir.
func (p Project) LinkCatalogCLI(ctx context.Context, dir string, progress io.Writer) (err error) {
	switch cli := p.installedProgram(CatalogCLIName); {
	case p.Provider == "":
		err = Build(ctx, p.Root, dir, progress, CatalogCLIName)
	case cli == "":
		err = errors.New("cannot find solarctl: put it beside provider-finops or on PATH")
	default:
		err = os.Symlink(cli, filepath.Join(dir, CatalogCLIName))
	}
	return errors.Join(err, os.Symlink(CatalogCLIName, filepath.Join(dir, CatalogPluginName)))
}

// InstalledCatalogCLI returns the path of solarctl if it is beside the prebuilt provider, or "".
func (p Project) InstalledCatalogCLI() string {
	return firstExecutable(filepath.Join(filepath.Dir(p.Provider), CatalogCLIName))
}

// installedProgram returns the path of a program beside the provider or on PATH, or "".
func (p Project) installedProgram(name string) string {
	return firstExecutable(filepath.Join(filepath.Dir(p.Provider), name), name)
}
