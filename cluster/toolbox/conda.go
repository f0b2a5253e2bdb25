package toolbox

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/provider-finops/provider-finops/cluster/process"
)

var errNoConda = errors.New("it comes from conda-forge, and none of micromamba, mamba and conda is on PATH")

// unpackConda creates a conda environment in dir and links the programs into dir.
// The programs must not embed their prefix, because dir is renamed afterwards.
func (p prebuilt) unpackConda(ctx context.Context, dir string, progress io.Writer) error {
	conda, err := findConda()
	if err != nil {
		return err
	}
	_, _ = fmt.Fprintf(progress, "installing %s from conda-forge\n", strings.Join(p.conda, ", "))
	const prefix = ".conda"
	args := append([]string{
		"create", "--yes", "--quiet", "--prefix", filepath.Join(dir, prefix), "--override-channels", "--channel", "conda-forge",
	}, p.conda...)
	if out, err := process.Command(ctx, conda, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s failed: %w\n%s", conda, err, out)
	}
	for _, program := range p.programs {
		if err := os.Symlink(filepath.Join(prefix, "bin", program), filepath.Join(dir, program)); err != nil {
			return fmt.Errorf("cannot link %q: %w", program, err)
		}
	}
	return nil
}

func findConda() (string, error) {
	for _, name := range []string{"micromamba", "mamba", "conda"} {
		if path, err := exec.LookPath(name); err == nil {
			return path, nil
		}
	}
	return "", errNoConda
}
