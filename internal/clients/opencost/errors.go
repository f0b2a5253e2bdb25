package opencost

import (
	"errors"
	"fmt"
	"strings"
)

// The kinds of [ResponseError].
var (
	// ErrStatus is an HTTP status other than 200.
	ErrStatus = errors.New("unexpected HTTP status")

	// ErrCode is an error that OpenCost reports under HTTP status 200.
	ErrCode = errors.New("the response reports an error")

	// ErrMalformed means that the body is not exactly one valid JSON document. It
	// is empty, truncated or HTML, or has trailing data, duplicate names or
	// invalid UTF-8.
	ErrMalformed = errors.New("the response is not valid JSON")

	// ErrShape means that the JSON is not an envelope with one allocation set.
	ErrShape = errors.New("the response is not a single allocation set")

	// ErrWindow means that an item's window differs from the requested one.
	ErrWindow = errors.New("the response is for another window")

	// ErrItem is an item with a value that cannot be stored.
	ErrItem = errors.New("the response contains an invalid item")

	// ErrTooLarge means that the response or one of its values exceeds a size limit.
	ErrTooLarge = errors.New("the response is too large")
)

// A ResponseError describes a rejected response.
type ResponseError struct {
	Kind    error  // One of the kinds above.
	Detail  string // Includes the item and field, if applicable.
	Offset  int64  // In bytes from the start of the body.
	Snippet string // The start of the body.
	Cause   error  // The underlying read error, if any.
}

// Error implements error.
func (e *ResponseError) Error() string {
	var s strings.Builder
	s.WriteString(e.Kind.Error())
	if e.Offset > 0 {
		fmt.Fprintf(&s, " (at byte %d)", e.Offset)
	}
	if e.Detail != "" {
		s.WriteString(": " + e.Detail)
	}
	if e.Snippet != "" {
		fmt.Fprintf(&s, "; it begins %q", e.Snippet)
	}
	return s.String()
}

// Unwrap returns Kind and, if set, Cause.
func (e *ResponseError) Unwrap() []error {
	if e.Cause == nil {
		return []error{e.Kind}
	}
	return []error{e.Kind, e.Cause}
}
