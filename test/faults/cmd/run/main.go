// Command run runs the fault injection tests for `make faults`, one package at a
// time, from the repository root. Its arguments are passed on to go test.
package main

import (
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/test/faults"
)

func main() {
	names := map[string][]string{}
	for _, test := range faults.Tests {
		dir, name, _ := strings.Cut(test, ": ")
		names[dir] = append(names[dir], name)
	}
	status := 0
	for _, dir := range slices.Sorted(maps.Keys(names)) {
		run := "-run=^(" + strings.Join(names[dir], "|") + ")$"
		args := slices.Concat([]string{"test", "-vet=off", "-count=1", "-timeout=90m", "./" + dir, run}, faults.Flags[dir], os.Args[1:])
		fmt.Println("go", strings.Join(args, " "))
		cmd := exec.CommandContext(context.Background(), "go", args...) //nolint:gosec // The developer supplies the arguments.
		cmd.Stdout = os.Stdout
		cmd.Stderr = os.Stderr
		if err := cmd.Run(); err != nil {
			fmt.Fprintf(os.Stderr, "the fault tests of %s failed: %v\n", dir, err)
			status = 1
		}
	}
	os.Exit(status)
}
