// Package cluster embeds the files of this module that an installed harness needs
// outside the repository.
package cluster

import "embed"

// Files holds the plain manifests and the source of the node's pause container.
//
//go:embed install node/pause go.mod go.sum
var Files embed.FS
