// Package lint pins the linter, keeping its dependencies out of the provider's module.
package lint
