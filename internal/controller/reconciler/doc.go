// Package reconciler configures crossplane-runtime's managed reconciler for the
// managed kinds. Each kind supplies its rules as an external client.
//
// The package adds four guarantees:
//
//   - The finalizer is added before Observe (withFinalizerFirst), so a
//     Subscription whose billing has started cannot be deleted unbilled.
//   - Irreversible decisions are stored immediately, with a resourceVersion
//     precondition ([StatusWriter.UpdateIfChanged]). The managed reconciler's own
//     status update is not guaranteed to happen.
//   - Reconciling an up-to-date object causes no API writes ([quietClient]).
//   - An object is not reconciled from a cache that lacks its last write (skipStale).
package reconciler
