// Command kubectl-finops is the kubectl plugin for bills, statements and exports.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/provider-finops/provider-finops/internal/cli/billing"
	"github.com/provider-finops/provider-finops/internal/cli/plugin"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // A second signal ends the process at once.
	code := billing.Run(ctx, plugin.Arguments(os.Args), billing.Environment{
		Getenv: os.Getenv, Now: time.Now, Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr,
	})
	stop()
	os.Exit(code)
}
