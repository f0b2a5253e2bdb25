// Package crossplane pins the Crossplane release that the tests run. Its
// dependencies are raised to the versions in crossplane-cli, pkgtool and the
// composition function, so that the four share compiled packages.
package crossplane
