package v1alpha1

// Condition types. docs/catalog/status.md explains them and their reasons.
const (
	TypeReady                    = "Ready"
	TypeSynced                   = "Synced"
	TypeDependenciesResolved     = "DependenciesResolved"
	TypeClosureResolved          = "ClosureResolved"
	TypeDependencyConflict       = "DependencyConflict"
	TypeCyclicDependency         = "CyclicDependency"
	TypeSourceAvailable          = "SourceAvailable"
	TypeInUse                    = "InUse"
	TypeReachable                = "Reachable"
	TypeScanComplete             = "ScanComplete"
	TypeRegistryResolved         = "RegistryResolved"
	TypeReleasesResolved         = "ReleasesResolved"
	TypePlanned                  = "Planned"
	TypeIndexPublished           = "IndexPublished"
	TypeIndexMoved               = "IndexMoved"
	TypeComponentVersionResolved = "ComponentVersionResolved"
	TypeDependenciesReady        = "DependenciesReady"
	TypeRendered                 = "Rendered"
	TypeImagesVerified           = "ImagesVerified"
	TypePublished                = "Published"
	TypeResourcesSkipped         = "ResourcesSkipped"
	TypeBilled                   = "Billed"
	TypeRolloutComplete          = "RolloutComplete"
)

// Reasons that several kinds use.
const (
	ReasonAvailable   = "Available"
	ReasonCreating    = "Creating"
	ReasonUnavailable = "Unavailable"
	ReasonDeleting    = "Deleting"
	ReasonResolved    = "Resolved"
	ReasonNotFound    = "NotFound"
	ReasonNotGranted  = "NotGranted"
	ReasonPushFailed  = "PushFailed"
	ReasonPublished   = "Published"
)

// Reasons of dependency resolution.
const (
	ReasonNoDependencies           = "NoDependencies"
	ReasonInvalidVersion           = "InvalidVersion"
	ReasonInvalidConstraint        = "InvalidConstraint"
	ReasonCyclicDependency         = "CyclicDependency"
	ReasonMissingDependency        = "MissingDependency"
	ReasonNoMatchingVersion        = "NoMatchingVersion"
	ReasonDependencyConflict       = "DependencyConflict"
	ReasonLockedVersionRemoved     = "LockedVersionRemoved"
	ReasonDowngradeRequired        = "DowngradeRequired"
	ReasonSettling                 = "Settling"
	ReasonResolutionBudgetExceeded = "ResolutionBudgetExceeded"
	ReasonLockTooLarge             = "LockTooLarge"
	ReasonNoCommonVersion          = "NoCommonVersion"
	ReasonDeclaredCycle            = "DeclaredCycle"
	ReasonResolvedCycle            = "ResolvedCycle"
)

// Reasons of reference counting.
const (
	ReasonReferenced      = "Referenced"
	ReasonUnreferenced    = "Unreferenced"
	ReasonDeletionBlocked = "DeletionBlocked"
	ReasonNoVersions      = "NoVersions"
)

// Reasons of discovery.
const (
	ReasonPresent              = "Present"
	ReasonRemovedFromRegistry  = "RemovedFromRegistry"
	ReasonReachable            = "Reachable"
	ReasonSuspended            = "Suspended"
	ReasonRegistryUnreachable  = "RegistryUnreachable"
	ReasonAuthenticationFailed = "AuthenticationFailed"
	ReasonTLSError             = "TLSError"
	ReasonListingIncomplete    = "ListingIncomplete"
	ReasonInvalidAccess        = "InvalidAccess"
	ReasonNameCollision        = "NameCollision"
	ReasonHandOwned            = "HandOwned"
	ReasonRejectedByAPI        = "RejectedByAPI"
)

// Reasons of RegistryBindings and ReleaseBindings.
const (
	ReasonBound            = "Bound"
	ReasonNoMatch          = "NoMatch"
	ReasonInvalidSelector  = "InvalidSelector"
	ReasonTargetNotFound   = "TargetNotFound"
	ReasonRegistryNotFound = "RegistryNotFound"
	ReasonReleaseNotFound  = "ReleaseNotFound"
	ReasonAccepted         = "Accepted"
	ReasonFiltered         = "Filtered"
	ReasonRejected         = "Rejected"
)

// Reasons of Targets.
const (
	ReasonMissingSolarSecretRef = "MissingSolarSecretRef"
	ReasonBootstrapRequired     = "BootstrapRequired"
	ReasonNoConflicts           = "NoConflicts"
	ReasonNoReleaseBindings     = "NoReleaseBindings"
	ReasonPlanned               = "Planned"
	ReasonProposed              = "Proposed"
	ReasonObserveOnly           = "ObserveOnly"
	ReasonAwaitingRestore       = "AwaitingRestore"
	ReasonInvalidAntiAffinity   = "InvalidAntiAffinity"
	ReasonPartlyRejected        = "PartlyRejected"
	ReasonEmpty                 = "Empty"
	ReasonWaitingForRender      = "WaitingForRender"
	ReasonClusterWideConflict   = "ClusterWideConflict"
	ReasonNamespaceConflict     = "NamespaceConflict"
)

// Reasons of Releases.
const (
	ReasonAllReady               = "AllReady"
	ReasonNotResolved            = "NotResolved"
	ReasonNotBound               = "NotBound"
	ReasonPlanPending            = "PlanPending"
	ReasonUnrenderable           = "Unrenderable"
	ReasonArtifactMissing        = "ArtifactMissing"
	ReasonRegistryNotBound       = "RegistryNotBound"
	ReasonImageNotDeclared       = "ImageNotDeclared"
	ReasonImageNotRedirected     = "ImageNotRedirected"
	ReasonImagesUnchecked        = "ImagesUnchecked"
	ReasonVerified               = "Verified"
	ReasonVerifiedWithWarnings   = "VerifiedWithWarnings"
	ReasonWaitingForDependencies = "WaitingForDependencies"
	ReasonDependencyRenderFailed = "DependencyRenderFailed"
	ReasonAllRendered            = "AllRendered"
	ReasonPending                = "Pending"
	ReasonFailed                 = "Failed"
	ReasonDryRun                 = "DryRun"
	ReasonWaitingForTarget       = "WaitingForTarget"
	ReasonGated                  = "Gated"
	ReasonWaitingForHealth       = "WaitingForHealth"
)

// Reasons of the conditions of a Release that do not affect its readiness.
const (
	ReasonResourceNotDeployed     = "ResourceNotDeployed"
	ReasonSubscriptionActive      = "SubscriptionActive"
	ReasonSubscriptionPending     = "SubscriptionPending"
	ReasonSubscriptionBlocked     = "SubscriptionBlocked"
	ReasonSubscriptionDeactivated = "SubscriptionDeactivated"
)

// Reasons of Profiles.
const (
	ReasonComplete       = "Complete"
	ReasonWaitingForWave = "WaitingForWave"
	ReasonPaused         = "Paused"
	ReasonLayerMismatch  = "LayerMismatch"
)

// Reasons of RenderTasks.
const (
	ReasonRendered              = "Rendered"
	ReasonRenderFailed          = "RenderFailed"
	ReasonUnsupportedEntrypoint = "UnsupportedEntrypoint"
)
