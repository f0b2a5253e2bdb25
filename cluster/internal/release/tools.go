package release

import (
	"context"
	"fmt"
	"io"
	"os/exec"

	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// tools holds the paths of the programs that a release runs, apart from go.
type tools struct{ helm, kubectl, pkgtool string }

// findTools prefers helm and kubectl from PATH, and installs them into the
// harness's cache otherwise.
func findTools(ctx context.Context, root string, progress io.Writer) (tools, error) {
	helm, err := findHelm(ctx, progress)
	if err != nil {
		return tools{}, err
	}
	kubectl, err := findOrInstall("kubectl", func() (toolbox.Toolbox, error) { return toolbox.Open(ctx, root, progress, "kubectl") })
	if err != nil {
		return tools{}, err
	}
	box, err := toolbox.Pkgtool(ctx, root, progress)
	if err != nil {
		return tools{}, err
	}
	return tools{helm: helm, kubectl: kubectl, pkgtool: box.Path("pkgtool")}, nil
}

func findHelm(ctx context.Context, progress io.Writer) (string, error) {
	return findOrInstall("helm", func() (toolbox.Toolbox, error) { return toolbox.Install(ctx, "helm", progress) })
}

func findOrInstall(program string, install func() (toolbox.Toolbox, error)) (string, error) {
	if path, err := exec.LookPath(program); err == nil {
		return path, nil
	}
	box, err := install()
	if err != nil {
		return "", fmt.Errorf("%s is not on PATH and cannot be installed: %w", program, err)
	}
	return box.Path(program), nil
}
