// Package providerfinops embeds the manifests that must match the provider's
// version. "provider-finops manifests" writes them out.
package providerfinops

import "embed"

// Manifests holds the CRDs, the examples and the kuttl suite that checks an
// installation, under their paths in the repository.
//
//go:embed package package-solar examples kuttl-tests/anywhere kuttl-tests/assertions.sh kuttl-tests/kuttl-test.yaml
var Manifests embed.FS
