package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/cluster/internal/namespaces"
	"github.com/provider-finops/provider-finops/cluster/process"
)

// Programs holds the paths of the host's container runtime.
type Programs struct {
	Containerd, Ctr, Runc string
	Plugins               string // CNI plugin directory.
}

// The usual CNI plugin directories, and the required plugins.
var (
	pluginDirs  = []string{"/usr/lib/cni", "/opt/cni/bin", "/usr/libexec/cni"}
	pluginNames = []string{"bridge", "host-local", "loopback"}
)

// Find locates the programs. It installs missing packages with apt if it runs as
// root in the host's network namespace; otherwise the error lists them.
func Find(ctx context.Context, progress io.Writer) (Programs, error) {
	programs, missing := locate()
	if len(missing) == 0 {
		return programs, nil
	}
	lacks := fmt.Errorf("cannot run a node: missing packages %s; install them with your distribution's package manager", strings.Join(missing, ", "))
	apt, err := exec.LookPath("apt-get")
	if os.Geteuid() != 0 || err != nil || namespaces.Inside() {
		return Programs{}, lacks
	}
	_, _ = fmt.Fprintf(progress, "a node needs packages that are not installed; installing %s\n", strings.Join(missing, ", "))
	if err := process.AptInstall(ctx, apt, progress, missing...); err != nil {
		return Programs{}, errors.Join(lacks, err)
	}
	if programs, missing = locate(); len(missing) > 0 {
		return Programs{}, lacks
	}
	return programs, nil
}

// locate returns the programs it finds and the Debian packages of the missing ones.
func locate() (p Programs, missing []string) {
	find := func(program, pack string) string {
		path, err := exec.LookPath(program)
		if err != nil && !slices.Contains(missing, pack) {
			missing = append(missing, pack)
		}
		return path
	}
	p.Containerd = find("containerd", "containerd")
	p.Ctr = find("ctr", "containerd")
	p.Runc = find("runc", "runc")
	find("ip", "iproute2")
	if p.Plugins = plugins(pluginDirs); p.Plugins == "" {
		missing = append(missing, "containernetworking-plugins")
	}
	return p, missing
}

// plugins returns the first directory that has all required plugins, or "".
func plugins(dirs []string) string {
	for _, dir := range dirs {
		lacks := slices.ContainsFunc(pluginNames, func(name string) bool {
			info, err := os.Stat(filepath.Join(dir, name))
			return err != nil || info.Mode()&0o111 == 0
		})
		if !lacks {
			return dir
		}
	}
	return ""
}
