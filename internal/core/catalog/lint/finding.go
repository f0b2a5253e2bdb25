package lint

import (
	"cmp"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

// A Code identifies a rule. Its first digit decides the level.
type Code string

// Errors.
const (
	InvalidDescriptor  Code = "L001"
	RangeAsVersion     Code = "L002"
	InvalidRequirement Code = "L003"
	Cycle              Code = "L004"
	SelfReference      Code = "L005"
	MissingDependency  Code = "L006"
	NoMatchingVersion  Code = "L007"
	Conflict           Code = "L008"
	MissingResource    Code = "L009"
	ExternalResource   Code = "L010"
	InvalidSetting     Code = "L011"
	NotLockable        Code = "L012"
	RegistryFailed     Code = "L013"
)

// Warnings.
const (
	FragileDiamond      Code = "L101"
	OutsideConstraint   Code = "L102"
	PinDecides          Code = "L103"
	PrereleaseBound     Code = "L104"
	UnboundedRange      Code = "L105"
	UnsignedLabel       Code = "L106"
	LayerMismatch       Code = "L107"
	ScopeMismatch       Code = "L108"
	AmbiguousEntrypoint Code = "L109"
	BuildVariants       Code = "L110"
	MixedPrefix         Code = "L111"
	LockedPrerelease    Code = "L112"
	NotAtDestination    Code = "L113"
	UnknownLabel        Code = "L114"
	OfferingMismatch    Code = "L301"
)

// Information.
const (
	Unreferenced Code = "L201"
	HeldBack     Code = "L202"
	NotChecked   Code = "L203"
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
