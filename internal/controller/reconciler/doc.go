// Package reconciler configures crossplane-runtime's managed reconciler for all
// FinOps kinds. Each kind supplies its rules as an external client.
//
// The package adds three guarantees:
//
//   - The finalizer is added before Observe ([WithFinalizerFirst]), so a
//     Subscription whose billing has started cannot be deleted unbilled.
//   - Irreversible decisions are stored immediately, with a resourceVersion
//     precondition ([StatusWriter.UpdateIfChanged]). The managed reconciler's own
//     status update is not guaranteed to happen.
//   - Reconciling an up-to-date object causes no API writes ([quietClient]).
package reconciler
