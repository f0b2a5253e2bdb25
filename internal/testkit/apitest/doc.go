// Package apitest runs etcd and kube-apiserver for tests, using envtest, with the
// CRDs of package/crds installed.
//
// The tests of a package share one server. It starts on first use and is stopped
// by [Main], which the package must call from TestMain. Tests isolate themselves
// with [Namespace]. Tests of cluster-wide state, such as the PriceBook election,
// must not run in parallel.
//
// Every server starts from a copy of one etcd data directory, which is prepared on
// first use and kept in the user's cache.
//
// The binaries come from KUBEBUILDER_ASSETS or, if that is unset, from the
// harness. The user's kubeconfig is never read.
package apitest
