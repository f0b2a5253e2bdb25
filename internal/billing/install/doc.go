// Package install implements the installation steps that Helm and kubectl cannot
// express: upgrading a chart's CRDs and removing the provider's finalizers.
package install
