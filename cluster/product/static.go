package product

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/provider-finops/provider-finops/cluster/process"
)

// BuildStatic compiles the provider for an image, like "make build": statically
// linked, with trimmed paths and the commit if available. It returns the path in
// dir.
func BuildStatic(ctx context.Context, root, dir, architecture string, progress io.Writer) (string, error) {
	return buildStatic(ctx, root, dir, "provider-finops", architecture, progress)
}

// BuildStaticPlugin is like BuildStatic for the kubectl plugin.
func BuildStaticPlugin(ctx context.Context, root, dir, architecture string, progress io.Writer) (string, error) {
	return buildStatic(ctx, root, dir, "kubectl-finops", architecture, progress)
}

// BuildStaticCatalogCLI is like BuildStatic for solarctl, in which the catalog checks charts.
func BuildStaticCatalogCLI(ctx context.Context, root, dir, architecture string, progress io.Writer) (string, error) {
	return buildStatic(ctx, root, dir, "solarctl", architecture, progress)
}

func buildStatic(ctx context.Context, root, dir, program, architecture string, progress io.Writer) (string, error) {
	began := time.Now()
	binary := filepath.Join(dir, program)
	cmd := process.Command(ctx, "go", "build", "-trimpath", "-buildvcs="+buildVCS(ctx, root), "-ldflags=-s -w", "-o", binary, "./cmd/"+program)
	cmd.Dir = root
	cmd.Env = append(os.Environ(), "GOWORK=off", "PWD="+root, "CGO_ENABLED=0", "GOOS=linux", "GOARCH="+architecture)
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("cannot build %s for an image: %w\n%s", program, err, out)
	}
	_, _ = fmt.Fprintf(progress, "built static %s in %s\n", program, time.Since(began).Round(100*time.Millisecond))
	return binary, nil
}

// buildVCS returns the value for -buildvcs. Stamping fails if there is no commit.
func buildVCS(ctx context.Context, root string) string {
	cmd := process.Command(ctx, "git", "rev-parse", "--verify", "--quiet", "HEAD")
	cmd.Dir = root
	if cmd.Run() != nil {
		return "false"
	}
	return "true"
}
