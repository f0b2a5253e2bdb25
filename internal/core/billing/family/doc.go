// Package family resolves a Subscription's root ancestor and checks its coverage:
// whether relatives subscribe to the Offerings that its own Offering requires.
//
// A family is all Subscriptions that share a root. Parent references are
// immutable, but a parent can be deleted before its children, so a chain may have
// missing links. These are never guessed: both a recorded root and a deactivation
// for lost coverage are permanent.
//
// Package gate decides the consequences of missing coverage.
package family
