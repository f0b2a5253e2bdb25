// Package providerfinops embeds the manifests that must match the provider's
// version. "provider-finops manifests" writes them out.
package providerfinops

import "embed"

// Manifests holds the CRDs, the examples and the kuttl suite that checks an
// installation, under their paths in the repository.
//
//go:embed package package-solar examples kuttl-tests/anywhere kuttl-tests/assertions.sh kuttl-tests/kuttl-test.yaml
var Manifests embed.FS

// Starter holds the starter manifests, and the meters from which their variants are built. It is
// separate so that the kubectl plugin does not link all of Manifests.
//
//go:embed examples/starter/*.yaml examples/meters/cpu.yaml examples/meters/memory.yaml examples/meters/containers
var Starter embed.FS
