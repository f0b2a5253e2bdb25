package release

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/provider-finops/provider-finops/cluster/process"
)

// versionVariable is the variable that the provider and the plugin report as their version.
const versionVariable = "github.com/provider-finops/provider-finops/internal/version.Version"

// programs lists the main packages of a release. The provider runs in a Linux
// container, and the harness needs Linux namespaces.
var programs = []struct {
	dir       string
	alias     string // A second name for the program.
	linuxOnly bool
}{
	{dir: "cmd/kubectl-finops"},
	{dir: "cmd/solarctl", alias: "kubectl-solar"},
	{dir: "cmd/provider-finops", linuxOnly: true},
	{dir: "cluster/cmd/harness", linuxOnly: true},
}

// writeBinaries writes one archive per platform, with its programs and the license.
func (b *builder) writeBinaries(ctx context.Context) error {
	license, err := os.ReadFile(filepath.Join(b.Root, "LICENSE"))
	if err != nil {
		return err
	}
	for _, platform := range b.Platforms {
		_, _ = fmt.Fprintf(b.progress, "  %s\n", platform)
		system, architecture, _ := strings.Cut(platform, "/")
		if err := b.compile(ctx, system, architecture); err != nil {
			return fmt.Errorf("%s: %w", platform, err)
		}
		dir := b.binaryDir(system, architecture)
		if err := writePublic(filepath.Join(dir, "LICENSE"), license); err != nil {
			return err
		}
		extension := "tar.gz"
		write := writeTarGzip
		if system == "windows" {
			extension = "zip"
			write = writeZip
		}
		name := fmt.Sprintf("provider-finops_%s_%s_%s.%s", b.number(), system, architecture, extension)
		if err := archive(filepath.Join(b.dist, name), dir, write); err != nil {
			return err
		}
	}
	return nil
}

func (b *builder) compile(ctx context.Context, system, architecture string) error {
	for _, p := range programs {
		if p.linuxOnly && system != "linux" {
			continue
		}
		if err := b.goBuild(ctx, p.dir, system, architecture, b.binaryDir(system, architecture)); err != nil {
			return err
		}
		if p.alias == "" {
			continue
		}
		// The archives get a copy, because a link would not work on Windows.
		dir := b.binaryDir(system, architecture)
		suffix := ""
		if system == "windows" {
			suffix = ".exe"
		}
		if err := os.Link(filepath.Join(dir, filepath.Base(p.dir)+suffix), filepath.Join(dir, p.alias+suffix)); err != nil {
			return err
		}
	}
	return nil
}

// goBuild compiles a main package of the repository into the absolute directory to.
func (b *builder) goBuild(ctx context.Context, dir, system, architecture, to string) error {
	// With a trailing slash, go build creates the directory and names the file.
	cmd := process.Command(ctx, "go", "build", "-C", filepath.Join(b.Root, dir), "-trimpath", "-buildvcs=false",
		"-ldflags=-s -w -X "+versionVariable+"="+b.Version, "-o", to+"/", ".")
	cmd.Env = append(os.Environ(), "GOWORK=off", "CGO_ENABLED=0", "GOOS="+system, "GOARCH="+architecture)
	_, err := output(cmd)
	return err
}

func (b *builder) binaryDir(system, architecture string) string {
	return filepath.Join(b.work, system+"-"+architecture)
}
