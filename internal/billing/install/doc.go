// Package install implements the installation steps that Helm and kubectl cannot
// express: upgrading a chart's CRDs, selecting the database, running the collectors for the
// first time and removing the provider's finalizers.
package install
