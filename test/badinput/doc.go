// Package badinput tests how the provider handles invalid manifests, settings and
// OpenCost responses. It runs the webhooks, controllers and collectors against a
// real API server and PostgreSQL. Each case checks the exact message and that
// rejected input stores nothing.
//
// The package contains only tests. Each parser has more thorough tests of its own.
package badinput
