// Package problem classifies the errors and warnings of component discovery.
package problem

import (
	"errors"
	"fmt"
	"strings"
	"time"
)

// Reason identifies a class of problem, in the form of a condition reason.
type Reason string

// Reasons for which a request to a registry fails.
const (
	RegistryUnreachable  Reason = "RegistryUnreachable"
	AuthenticationFailed Reason = "AuthenticationFailed"
	TLSError             Reason = "TLSError"
	ListingIncomplete    Reason = "ListingIncomplete"
	NotFound             Reason = "NotFound"
	PushFailed           Reason = "PushFailed"
)

// Reasons for which a component version is rejected.
const (
	DigestMismatch       Reason = "DigestMismatch"
	UnreadableDescriptor Reason = "UnreadableDescriptor"
	InvalidDescriptor    Reason = "InvalidDescriptor"
	IdentityMismatch     Reason = "IdentityMismatch"
	TooLarge             Reason = "TooLarge"
	RejectedByAPI        Reason = "RejectedByAPI"
)

// Reasons for warnings about a component version that is accepted.
const (
	AmbiguousEntrypoint        Reason = "AmbiguousEntrypoint"
	BlobMissing                Reason = "BlobMissing"
	ContentConflict            Reason = "ContentConflict"
	CyclicDependency           Reason = "CyclicDependency"
	InvalidAccess              Reason = "InvalidAccess"
	InvalidLabel               Reason = "InvalidLabel"
	InvalidValuesTemplate      Reason = "InvalidValuesTemplate"
	InvalidVersion             Reason = "InvalidVersion"
	NoEntrypoint               Reason = "NoEntrypoint"
	NonConformingReference     Reason = "NonConformingReference"
	ReferenceOutsideConstraint Reason = "ReferenceOutsideConstraint"
	ResourceNotDeployed        Reason = "ResourceNotDeployed"
	UnknownLabel               Reason = "UnknownLabel"
	UnsignedControlLabel       Reason = "UnsignedControlLabel"
)

// RequestFailed reports whether the registry gave no usable answer, so that
// nothing can be concluded about its content.
func (r Reason) RequestFailed() bool {
	return r == RegistryUnreachable || r == AuthenticationFailed || r == TLSError || r == ListingIncomplete
}

const maxMessageBytes = 4 << 10

// Error is a classified error or warning.
type Error struct {
	Reason  Reason
	Message string
	// RetryAfter is the delay that the registry asked for, or zero.
	RetryAfter time.Duration
}

func (e *Error) Error() string { return e.Message }

// New returns an Error whose message is cut to 4 KiB, to fit in a condition.
func New(reason Reason, format string, args ...any) *Error {
	message := fmt.Sprintf(format, args...)
	if len(message) > maxMessageBytes {
		kept := strings.ToValidUTF8(message[:maxMessageBytes-32], "")
		message = fmt.Sprintf("%s and %d more bytes", kept, len(message)-len(kept))
	}
	return &Error{Reason: reason, Message: message}
}

// From returns the Error in the chain of a non-nil error. An unclassified error
// becomes RegistryUnreachable, so that it never causes a removal.
func From(err error) *Error {
	if classified, ok := errors.AsType[*Error](err); ok {
		return classified
	}
	return New(RegistryUnreachable, "%v", err)
}

// ReasonOf returns the reason of From(err), or "" for nil.
func ReasonOf(err error) Reason {
	if err == nil {
		return ""
	}
	return From(err).Reason
}
