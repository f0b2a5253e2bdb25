package main

import (
	"bufio"
	"context"
	"flag"
	"fmt"
	"io"
	"os"

	"github.com/provider-finops/provider-finops/cluster/postgres"
	"github.com/provider-finops/provider-finops/cluster/process"
)

var postgresCommand = command{
	name:    "postgres",
	summary: "Run a temporary PostgreSQL server and print its DSN.",
	details: lifetimeText + `
On exit, the server is stopped and its data removed.`,
	define: func(flags *flag.FlagSet) func(context.Context, []string) error {
		options := definePostgres(flags)
		commands := flags.Bool("commands", false,
			"read the commands halt, crash, resume and disk from stdin and echo each when done (disk prints the path of a small file system); stop at end of input")
		return func(ctx context.Context, _ []string) error {
			if *commands {
				return serveWithCommands(ctx, options(), os.Stdin)
			}
			ctx, cancel := process.Lifetime(ctx, os.Stdin)
			defer cancel()
			server, err := postgres.Start(ctx, options())
			if err != nil {
				return err
			}
			defer server.Stop()
			fmt.Println(server.DSN())
			select {
			case <-ctx.Done():
				return nil
			case <-server.Done():
				return server.Ended()
			}
		}
	},
}

// serveWithCommands runs a server and executes fault-injection commands from input.
func serveWithCommands(ctx context.Context, options postgres.Options, input io.Reader) error {
	ctx, cancel := process.Lifetime(ctx, nil)
	defer cancel()
	server, err := postgres.Start(ctx, options)
	if err != nil {
		return err
	}
	defer server.Stop()
	fmt.Println(server.DSN())
	lines := make(chan string)
	go func() {
		defer close(lines)
		for scanner := bufio.NewScanner(input); scanner.Scan(); {
			lines <- scanner.Text()
		}
	}()
	for {
		select {
		case <-ctx.Done():
			return nil
		case line, ok := <-lines:
			if !ok {
				return nil
			}
			reply, err := execute(ctx, server, line)
			if err != nil {
				return err
			}
			fmt.Println(reply)
		}
	}
}

// smallDisk is the size in bytes of the file system for disk-full tests.
const smallDisk = 64 << 20

func execute(ctx context.Context, server *postgres.Server, line string) (reply string, err error) {
	switch line {
	case "halt":
		server.Halt()
	case "crash":
		server.Crash()
	case "resume":
		return line, server.Resume(ctx)
	case "disk":
		return server.SmallDisk(smallDisk)
	default:
		return "", fmt.Errorf("unknown command %q: use halt, crash, resume or disk", line)
	}
	return line, nil
}
