// Package helm tests the Helm chart on a real node.
package helm
