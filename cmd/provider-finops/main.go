// Command provider-finops runs the controllers, a collector or a subcommand.
package main

import "github.com/provider-finops/provider-finops/internal/cli/provider"

func main() { provider.Main() }
