// Package apis contains the API groups of provider-finops. This file lists the
// code and manifest generation steps in execution order.
package apis

// Remove the old CRDs first, so that a deleted kind leaves no stale file.
//go:generate rm -rf ../package/crds

//go:generate go tool controller-gen object paths=./finops/...
//go:generate go tool controller-gen crd paths=./finops/... output:crd:artifacts:config=../package/crds

// The component catalog is installed separately, so it has its own CRD directory.
//go:generate rm -rf ../package-solar/crds
//go:generate go tool controller-gen object crd paths=./solar/... output:crd:artifacts:config=../package-solar/crds
