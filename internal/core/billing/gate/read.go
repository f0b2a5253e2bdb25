package gate

import "errors"

// errNotRead is the error of the zero Read.
var errNotRead = errors.New("not read")

// A Read is the result of a lookup: found, confirmed missing, or failed. The zero
// value means not attempted, and behaves like a failure.
type Read[T any] struct {
	value T
	state state
	err   error
}

type state int

const (
	unread state = iota
	found
	gone
)

// Found returns the Read of an object that exists.
func Found[T any](value T) Read[T] { return Read[T]{value: value, state: found} }

// Gone returns the Read of an object that is confirmed missing.
func Gone[T any]() Read[T] { return Read[T]{state: gone} }

// Failed returns the Read of a failed lookup. The object may or may not exist.
func Failed[T any](err error) Read[T] { return Read[T]{err: err} }

// Get returns the value, nil if it is confirmed missing, or an error if the read
// failed or was not attempted.
func (r Read[T]) Get() (*T, error) {
	switch r.state {
	case found:
		return &r.value, nil
	case gone:
		return nil, nil //nolint:nilnil // Nil means confirmed missing.
	case unread:
		if r.err != nil {
			return nil, r.err
		}
	}
	return nil, errNotRead
}
