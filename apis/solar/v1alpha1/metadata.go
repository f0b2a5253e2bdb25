package v1alpha1

const (
	// AnnotationAllowDowngrade approves downgrades once: "component@version,...".
	AnnotationAllowDowngrade = Group + "/allow-downgrade"

	// AnnotationPromoteWave starts a wave of a Profile with a Manual health gate.
	AnnotationPromoteWave = Group + "/promote-wave"

	// AnnotationBootstrapped on a Target is the index reference that its cluster follows.
	// If that is the current one, the former indexes are deleted.
	AnnotationBootstrapped = Group + "/bootstrapped"

	// AnnotationRenderAgain set to "true" on a Release replaces the artifacts of the
	// renderer v1 that fail the image check.
	AnnotationRenderAgain = Group + "/render-again"

	// AnnotationResolveNow on a Namespace or ComponentVersion resolves dependencies
	// without waiting for more versions to arrive. Each new value takes effect once.
	AnnotationResolveNow = Group + "/resolve-now"

	// AnnotationUnrenderable holds the reason why a ComponentVersion cannot be deployed.
	AnnotationUnrenderable = Group + "/unrenderable"

	// AnnotationUndeployed lists the resources of a discovered ComponentVersion that may be
	// meant to be installed, but are not.
	AnnotationUndeployed = Group + "/undeployed"

	// AnnotationOrigin says what created a Component or ComponentVersion.
	AnnotationOrigin = Group + "/origin"

	// OriginDiscovery is the only origin whose objects are deleted automatically.
	OriginDiscovery = "discovery"
)

// Labels that the controllers set, for use in selectors.
const (
	LabelComponent = Group + "/component"
	LabelDigest    = Group + "/digest"
	LabelLayer     = Group + "/layer"
	LabelProfile   = Group + "/profile"
	LabelRegistry  = Group + "/registry"
	LabelTarget    = Group + "/target"
	LabelWave      = Group + "/wave"
)

const (
	// FinalizerComponentVersion blocks deletion while a version is in use. It is always
	// present, because a finalizer cannot be added once deletion has started.
	FinalizerComponentVersion = Group + "/componentversion-finalizer"

	// FinalizerComponentVersionRef is present only while a version is in use.
	FinalizerComponentVersionRef = Group + "/componentversion-ref"

	// FinalizerComponentRef keeps a Component that has versions.
	FinalizerComponentRef = Group + "/component-ref"

	// FinalizerRegistryRef keeps a Registry that a Target or RegistryBinding names.
	FinalizerRegistryRef = Group + "/registry-ref"

	// FinalizerRelease keeps a Release until it is withdrawn from its Targets.
	FinalizerRelease = Group + "/release-finalizer"

	// FinalizerTarget keeps a Target until its artifacts are removed.
	FinalizerTarget = Group + "/target-finalizer"
)
