package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

var toolCommand = command{
	name:    "tool",
	args:    "NAME",
	summary: "Install a third-party test program and print its directory.",
	details: `The program is unpacked from a conda-forge or Debian package into
${XDG_CACHE_HOME:-~/.cache}/provider-finops. No service is started. NAME is one of:

  ` + strings.Join(toolbox.Installable(), "\n  ") + `

In a checkout, the NAME flux builds Flux's source and kustomize controllers, and
prometheus-3 and thanos build those programs.`,
	portable: true,
	define: func(*flag.FlagSet) func(context.Context, []string) error {
		return func(ctx context.Context, args []string) error {
			if len(args) != 1 {
				return errors.New("tool takes one name; see harness tool --help")
			}
			ctx, cancel := process.Lifetime(ctx, nil)
			defer cancel()
			box, err := installTool(ctx, args[0])
			if err != nil {
				return err
			}
			fmt.Println(box.Dir)
			return nil
		}
	},
}

// builtTools are compiled from modules of a checkout.
var builtTools = map[string]func(context.Context, string, io.Writer) (toolbox.Toolbox, error){
	"flux":         toolbox.Flux,
	"prometheus-3": toolbox.Prometheus3,
	"thanos":       toolbox.Thanos,
}

func installTool(ctx context.Context, name string) (toolbox.Toolbox, error) {
	build, found := builtTools[name]
	if !found {
		return toolbox.Install(ctx, name, os.Stderr)
	}
	root, err := toolbox.ProjectRoot(".")
	if err != nil {
		return toolbox.Toolbox{}, err
	}
	return build(ctx, root, os.Stderr)
}
