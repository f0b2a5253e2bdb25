// Package callers tests the rules about who may call a function, which import rules
// cannot express.
package callers
