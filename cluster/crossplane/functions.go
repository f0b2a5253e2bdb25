package crossplane

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

const autoReady = "function-auto-ready"

// exampleFunctions are the composition functions that the examples use, at the
// documented versions. Test clusters cannot pull their images, so the local registry
// serves a package with only metadata under each name, and a local process answers:
// the upstream program for autoReady, and cluster/function for the others.
var exampleFunctions = []struct{ name, version, address string }{
	{"function-patch-and-transform", "v0.8.2", "127.0.0.1:9501"},
	{"function-cel-filter", "v0.2.0", "127.0.0.1:9503"},
	{autoReady, "v0.5.0", "127.0.0.1:9502"},
}

// imageConfigs redirects package references to the local registry, so that the
// examples apply unchanged.
const imageConfigs = `{"apiVersion":"v1","kind":"List","items":[
{"apiVersion":"pkg.crossplane.io/v1beta1","kind":"ImageConfig","metadata":{"name":"functions"},
 "spec":{"matchImages":[{"prefix":"xpkg.crossplane.io/crossplane-contrib/"}],"rewriteImage":{"prefix":"` + registryAddress + `/provider-finops/"}}},
{"apiVersion":"pkg.crossplane.io/v1beta1","kind":"ImageConfig","metadata":{"name":"provider"},
 "spec":{"matchImages":[{"prefix":"registry.example.org/"}],"rewriteImage":{"prefix":"` + registryAddress + `/"}}}]}`

// FunctionAddresses returns the listen address of each function of the examples by name.
func FunctionAddresses() map[string]string {
	addresses := map[string]string{}
	for _, f := range exampleFunctions {
		addresses[f.name] = f.address
	}
	return addresses
}

// Functions manages the processes of the composition functions.
type Functions struct {
	crossplane *Crossplane
	programs   map[string]string // By function name.
	stop       context.CancelFunc
	watchers   sync.WaitGroup

	mu      sync.Mutex
	running map[string]*process.Process
}

// ServeFunctions installs Options.FunctionBinaries. It also pushes the packages of the
// examples' functions. Unless program is empty, each is started when it is installed:
// function-auto-ready itself, and program as the stand-in for the others.
// Background errors are passed to report.
func (c *Crossplane) ServeFunctions(ctx context.Context, program string, report func(error)) (*Functions, error) {
	programs, err := c.examplePrograms(ctx, program)
	if err != nil {
		return nil, err
	}
	file := c.file("function.xpkg")
	if _, err := BuildPackage(ctx, c.tools.Pkgtool, Build{Folder: filepath.Join(c.options.Root, "cluster", "function", "package"), Output: file}); err != nil {
		return nil, err
	}
	for _, f := range exampleFunctions {
		if err := c.Push(ctx, file, f.name, f.version); err != nil {
			return nil, err
		}
	}
	manifest := c.file("image-configs.json")
	if err := os.WriteFile(manifest, []byte(imageConfigs), 0o600); err != nil {
		return nil, fmt.Errorf("cannot write a manifest: %w", err)
	}
	if _, err := c.options.Kubectl.Run(ctx, "apply", "-f", manifest); err != nil {
		return nil, err
	}
	watchCtx, stop := context.WithCancel(context.WithoutCancel(ctx)) // Cancelled by Stop.
	functions := &Functions{crossplane: c, programs: programs, stop: stop, running: map[string]*process.Process{}}
	if err := functions.installBinaries(ctx, file); err != nil {
		functions.Stop()
		return nil, err
	}
	for _, f := range exampleFunctions {
		if programs[f.name] == "" {
			continue
		}
		functions.watchers.Go(func() {
			if functions.waitInstalled(watchCtx, f.name) {
				if err := functions.Switch(f.name, true); err != nil {
					report(err)
				}
			}
		})
	}
	return functions, nil
}

// examplePrograms returns the program of each example function that the user does not supply.
func (c *Crossplane) examplePrograms(ctx context.Context, standIn string) (map[string]string, error) {
	programs := map[string]string{}
	for _, f := range exampleFunctions {
		if standIn == "" || c.options.FunctionBinaries[f.name] != "" {
			continue
		}
		programs[f.name] = standIn
		if f.name == autoReady {
			box, err := toolbox.AutoReady(ctx, c.options.Root, c.options.Progress)
			if err != nil {
				return nil, err
			}
			programs[f.name] = box.Path(autoReady)
		}
	}
	return programs, nil
}

// waitInstalled waits for the package runtime to write the function's certificate.
// It returns false if ctx is cancelled first.
func (f *Functions) waitInstalled(ctx context.Context, name string) bool {
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		if f.hasCertificate(name) {
			return true
		}
		select {
		case <-ctx.Done():
			return false
		case <-tick.C:
		}
	}
}

func (f *Functions) hasCertificate(name string) bool {
	for _, file := range []string{"tls.crt", "tls.key", "ca.crt"} {
		if _, err := os.Stat(filepath.Join(f.crossplane.Certificates(name), file)); err != nil {
			return false
		}
	}
	return true
}

// Switch restarts an installed function, or stops it if on is false.
func (f *Functions) Switch(name string, on bool) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if running := f.running[name]; running != nil {
		running.Stop(stopGrace)
		delete(f.running, name)
	}
	if !on {
		return nil
	}
	o := f.crossplane.options
	program := f.programs[name]
	address := FunctionAddresses()[name]
	if binary, ok := o.FunctionBinaries[name]; ok {
		program = binary
		address = o.binaryAddresses()[name]
	}
	if program == "" || address == "" {
		return fmt.Errorf("unknown function %q", name)
	}
	p, err := process.Start(process.Spec{
		Name: name, Path: program, Args: []string{"--address=" + address}, LogDir: o.Dir,
		Env: append(os.Environ(), "TLS_SERVER_CERTS_DIR="+f.crossplane.Certificates(name)), // As in Crossplane's pods.
	})
	if err != nil {
		return fmt.Errorf("cannot run function %q: %w", name, err)
	}
	f.running[name] = p
	return nil
}

// Stop stops all functions.
func (f *Functions) Stop() {
	f.stop()
	f.watchers.Wait()
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, running := range f.running {
		running.Stop(stopGrace)
	}
	clear(f.running)
}
