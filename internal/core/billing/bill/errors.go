package bill

import (
	"fmt"
	"strings"
)

// ReasonDataDropped means that the retention policy has deleted the requested period's data.
const ReasonDataDropped = "DataDropped"

// A Blocker is one reason why a billing rule rejects a request.
type Blocker struct {
	Reason  string `json:"reason"`
	Subject string `json:"subject"`
	Message string `json:"message"`
}

// A RefusalError lists all blockers of a valid request. Nothing was written.
type RefusalError struct {
	Blockers []Blocker `json:"blockers"`
}

// Refuse returns a *RefusalError, or nil if there are no blockers.
func Refuse(blockers ...Blocker) error {
	if len(blockers) == 0 {
		return nil
	}
	return &RefusalError{Blockers: blockers}
}

func (e *RefusalError) Error() string {
	parts := make([]string, len(e.Blockers))
	for i, b := range e.Blockers {
		parts[i] = fmt.Sprintf("%s (%s): %s", b.Reason, b.Subject, b.Message)
	}
	return strings.Join(parts, "; ")
}

// An InputError reports an invalid argument.
type InputError struct{ Err error }

// Invalidf returns an *InputError, formatted as by fmt.Errorf.
func Invalidf(format string, args ...any) error {
	return &InputError{Err: fmt.Errorf(format, args...)}
}

func (e *InputError) Error() string { return e.Err.Error() }
func (e *InputError) Unwrap() error { return e.Err }
