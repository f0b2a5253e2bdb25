// Package admission tests the shipped ValidatingAdmissionPolicies on a real API
// server, by impersonating tenants and platform components. `make conformance`
// repeats the tests on the oldest and the newest tested Kubernetes version.
package admission
