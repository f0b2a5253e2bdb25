package lint

import (
	"cmp"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

// A Code identifies a rule. Its first digit decides the level. The line comments
// below become the table in docs/reference/solarctl.md.
type Code string

// Errors.
const (
	InvalidDescriptor  Code = "L001" // invalid file, descriptor or version
	RangeAsVersion     Code = "L002" // a range in a reference's "version"; move it to the constraint label
	InvalidRequirement Code = "L003" // a requirement does not parse
	Cycle              Code = "L004" // dependency cycle
	SelfReference      Code = "L005" // a component refers to itself
	MissingDependency  Code = "L006" // a component is missing or, in files and registries, the exact referenced version
	NoMatchingVersion  Code = "L007" // no version satisfies a requirement
	Conflict           Code = "L008" // requirements have no common version
	MissingResource    Code = "L009" // an image, chart or blob is missing
	ExternalResource   Code = "L010" // a needed resource is not stored in a form that a cluster can pull
	InvalidSetting     Code = "L011" // invalid label, resource type or values template
	NotLockable        Code = "L012" // no lock for another reason, such as an unapproved downgrade
	RegistryFailed     Code = "L013" // a Registry cannot be read; only in a namespace
	UndeclaredImage    Code = "L020" // a container's image is invalid, is not declared with that tag, or cannot be redirected
)

// Warnings.
const (
	FragileDiamond      Code = "L101" // requirements have a common version, but their highest matches differ
	OutsideConstraint   Code = "L102" // the referenced version is outside its own range
	PinDecides          Code = "L103" // an exact version decides for others that use a range
	PrereleaseBound     Code = "L104" // a prerelease range has an upper bound without "-0"
	UnboundedRange      Code = "L105" // a cluster-wide dependency has no upper bound
	UnsignedLabel       Code = "L106" // a catalog label lacks "signing: true"
	LayerMismatch       Code = "L107" // an application is cluster-wide, or infrastructure depends on it
	ScopeMismatch       Code = "L108" // references disagree about cluster-wide
	AmbiguousEntrypoint Code = "L109" // several resources could be deployed, so none is
	BuildVariants       Code = "L110" // versions differ only in build metadata
	MixedPrefix         Code = "L111" // versions with and without "v"
	LockedPrerelease    Code = "L112" // a stable version locks a prerelease
	NotAtDestination    Code = "L113" // the destination of --against lacks this version
	UnknownLabel        Code = "L114" // a catalog label is misspelled or in the wrong place
	NotDeployed         Code = "L115" // a resource that may hold something to install is not deployed
	ContentConflict     Code = "L116" // two copies of a version differ
	ImageElsewhere      Code = "L120" // an image is named where it is not redirected, or only some clusters or upgrades use it
	ImagesUnchecked     Code = "L121" // the chart or the manifests cannot be rendered or installed with the component's own values
	OfferingMismatch    Code = "L301" // an Offering's "requiredOfferings" and its component's dependencies disagree
)

// Information.
const (
	Unreferenced Code = "L201" // unused infrastructure component; only in a namespace
	HeldBack     Code = "L202" // a higher version is held back
	NotChecked   Code = "L203" // something was not checked
)

// A Level is the severity of a finding.
type Level string

// The levels.
const (
	Error   Level = "error"
	Warning Level = "warning"
	Info    Level = "info"
)

// A Finding is one violation of a rule.
type Finding struct {
	Code  Code  `json:"code"`
	Level Level `json:"level"`
	// Subject is component:version, a component, an Offering or a file.
	Subject string `json:"subject"`
	Message string `json:"message"`
	// File defines the subject, if it was read from one.
	File string `json:"file,omitempty"`
}

// Finding returns a finding of the rule.
func (c Code) Finding(subject, message string) Finding {
	level := cmp.Or(map[byte]Level{'0': Error, '2': Info}[c[1]], Warning)
	return Finding{Code: c, Level: level, Subject: subject, Message: message}
}

// Sorted orders findings by code and subject, and removes duplicates.
func Sorted(findings []Finding) []Finding {
	sorted := append([]Finding{}, findings...)
	slices.SortFunc(sorted, func(a, b Finding) int {
		return cmp.Or(cmp.Compare(a.Code, b.Code), cmp.Compare(a.Subject, b.Subject), cmp.Compare(a.Message, b.Message))
	})
	return slices.Compact(sorted)
}

var (
	problemCodes = map[problem.Reason]Code{
		problem.NonConformingReference: RangeAsVersion,
		problem.BlobMissing:            MissingResource,
		problem.InvalidLabel:           InvalidSetting,
		problem.InvalidValuesTemplate:  InvalidSetting,
		problem.NoEntrypoint:           InvalidSetting,
		problem.ResourceNotDeployed:    NotDeployed,
		problem.ContentConflict:        ContentConflict,
		problem.UnknownLabel:           UnknownLabel,
		problem.UnsignedControlLabel:   UnsignedLabel,
		problem.AmbiguousEntrypoint:    AmbiguousEntrypoint,
		problem.AuthenticationFailed:   NotChecked,
	}
	foundByCheck = []problem.Reason{problem.CyclicDependency, problem.ReferenceOutsideConstraint, problem.InvalidVersion}
)

// FromProblem converts a problem of discovery. It returns nothing for one that Check finds too.
func FromProblem(subject string, reason problem.Reason, message string) []Finding {
	if slices.Contains(foundByCheck, reason) || reason == problem.InvalidLabel && strings.Contains(message, entry.LabelVersionConstraint) {
		return nil
	}
	return []Finding{cmp.Or(problemCodes[reason], InvalidDescriptor).Finding(subject, message)}
}
