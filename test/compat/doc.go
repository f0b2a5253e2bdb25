// Package compat tests that the interfaces and the stored data of earlier
// releases still work. README.md explains how to record a release.
package compat
