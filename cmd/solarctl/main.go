// Command solarctl is the command line of the component catalog. Under the name
// kubectl-solar it is a kubectl plugin.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/provider-finops/provider-finops/internal/catalog/charts"
	"github.com/provider-finops/provider-finops/internal/catalog/charts/engine"
	"github.com/provider-finops/provider-finops/internal/cli/catalog"
)

func main() {
	charts.Serve(engine.Inspect)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // A second signal ends the process at once.
	code := catalog.Run(ctx, os.Args, catalog.Environment{
		Getenv: os.Getenv, Now: time.Now, Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr,
		Charts: charts.NewRunner(os.Executable).Inspect,
	})
	stop()
	os.Exit(code)
}
