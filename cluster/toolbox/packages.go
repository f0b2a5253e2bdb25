package toolbox

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

// A prebuilt lists third-party programs and the packages that contain them.
// Exactly one of conda and debian is set.
type prebuilt struct {
	programs []string
	conda    []string // conda-forge packages, as name==version.

	// debian packages have the version of the host's release. An exact pin would
	// break with each security update, which removes its predecessor.
	debian []string

	// source is a Go package, as path@version, to compile if there is no other way.
	source string
}

// prebuilts are the tools that Install knows, by name.
var prebuilts = map[string]prebuilt{
	"docker-registry": {programs: []string{"docker-registry"}, debian: []string{"docker-registry"}},
	"duckdb":          {programs: []string{"duckdb"}, conda: []string{"duckdb-cli==1.4.3"}},
	"helm":            {programs: []string{"helm"}, conda: []string{"kubernetes-helm==3.19.0"}, source: "helm.sh/helm/v3/cmd/helm@v3.19.0"},
	"helm-4":          {programs: []string{"helm"}, conda: []string{"kubernetes-helm==4.2.0"}},
	"kubernetes-1.30": {programs: ControlPlane, conda: []string{"kubernetes-server==1.30.3", "kubernetes-client==1.30.3", "etcd==3.4.16"}},
	"mailpit":         {programs: []string{"mailpit"}, conda: []string{"mailpit==1.29.5"}},
	"oauth2-proxy":    {programs: []string{"oauth2-proxy"}, conda: []string{"oauth2-proxy==7.15.1"}},
	"pgbouncer":       {programs: []string{"pgbouncer"}, debian: []string{"pgbouncer"}},
	"prometheus":      {programs: []string{"prometheus"}, debian: []string{"prometheus"}},
	"promtool":        {programs: []string{"promtool"}, debian: []string{"prometheus"}},
	"seaweedfs":       {programs: []string{"weed"}, conda: []string{"seaweedfs==4.18"}},
	"testsolv":        {programs: []string{"testsolv"}, debian: []string{"libsolv-tools"}},

	"victoria-metrics": {programs: []string{"victoria-metrics"}, debian: []string{"victoria-metrics"}},
}

// Installable returns the names that Install accepts, sorted.
func Installable() []string { return slices.Sorted(maps.Keys(prebuilts)) }

// Install returns the directory of a third-party tool, and unpacks the tool into
// the cache on first use. It needs no root and starts no service. If that fails, a
// tool that is a single program is taken from PATH, or else compiled if it has a source.
func Install(ctx context.Context, name string, progress io.Writer) (Toolbox, error) {
	p, ok := prebuilts[name]
	if !ok {
		return Toolbox{}, fmt.Errorf("unknown tool %q: use one of %s", name, strings.Join(Installable(), ", "))
	}
	box, err := p.cached(ctx, name, progress)
	if err == nil || len(p.programs) > 1 {
		return box, err
	}
	path, notFound := exec.LookPath(p.programs[0])
	if notFound == nil {
		_, _ = fmt.Fprintf(progress, "%v; using %s\n", err, path)
		return Toolbox{Dir: filepath.Dir(path)}, nil
	}
	err = fmt.Errorf("%w; alternatively, put %s on PATH", err, p.programs[0])
	if p.source == "" {
		return Toolbox{}, err
	}
	box, compileErr := p.compiled(ctx, name, progress)
	if compileErr != nil {
		return Toolbox{}, errors.Join(err, compileErr)
	}
	return box, nil
}

func (p prebuilt) compiled(ctx context.Context, name string, progress io.Writer) (Toolbox, error) {
	key := digest([]string{runtime.GOOS, runtime.GOARCH, p.source})
	return cacheEntry(ctx, name+"-"+key, progress, func(dir string) error {
		_, _ = fmt.Fprintf(progress, "building %s; this happens once\n", p.source)
		cmd := goCommand(ctx, dir, slices.Concat([]string{"install"}, buildFlags("-s -w"), []string{p.source})...)
		cmd.Env = append(cmd.Env, "GOBIN="+dir)
		if out, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("cannot build %s: %w\n%s", p.source, err, out)
		}
		return p.check(name, dir)
	})
}

// check returns an error if dir lacks one of the programs.
func (p prebuilt) check(name, dir string) error {
	if missing := (Toolbox{Dir: dir}).missing(p.programs); len(missing) > 0 {
		return fmt.Errorf("cannot use the packages of %s: they lack %s", name, strings.Join(missing, ", "))
	}
	return nil
}

func (p prebuilt) cached(ctx context.Context, name string, progress io.Writer) (Toolbox, error) {
	key := digest(slices.Concat([]string{runtime.GOOS, runtime.GOARCH}, p.conda, p.debian))
	return cacheEntry(ctx, name+"-"+key, progress, func(dir string) error {
		unpack := p.unpackConda
		if len(p.debian) > 0 {
			unpack = p.unpackDebian
		}
		if err := unpack(ctx, dir, progress); err != nil {
			return fmt.Errorf("cannot install %s: %w", name, err)
		}
		return p.check(name, dir)
	})
}
