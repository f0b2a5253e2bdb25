// Command provider is provider-finops at the path that Crossplane providers
// conventionally use. It is identical to cmd/provider-finops.
package main

import "github.com/provider-finops/provider-finops/internal/cli/provider"

func main() { provider.Main() }
