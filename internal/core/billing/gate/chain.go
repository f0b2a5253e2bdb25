package gate

import "errors"

var (
	// Activation lists the checks (gates) that a Subscription must pass to be billed.
	// The order is part of the API, because the status reports the first failure. The
	// root ancestor is resolved before the required Offerings are checked, because it
	// identifies the relatives that can provide them.
	Activation = Chain{offeringReady, parentReady, rootResolved, requirementsCovered, targetExists, withinDates}

	// Deactivation lists the gates whose failure permanently deactivates an active
	// Subscription. A missing or unready Offering never does.
	Deactivation = Chain{parentEnded, requirementsCovered, targetGone}
)

// A Gate checks one precondition. It returns the zero Verdict if the check
// passes, and an error if it cannot be evaluated.
type Gate func(Input) (Verdict, error)

// A Verdict describes a failed gate. The zero value means that the gate passed.
type Verdict struct {
	Reason  Reason
	Message string // A single human-readable line, deterministic for a given input.
}

// Passes reports whether the gate passed.
func (v Verdict) Passes() bool { return v == Verdict{} }

// A Chain is an ordered list of gates.
type Chain []Gate

// First returns the verdict of the first gate that does not pass. If that gate
// returned an error, First returns it with a ValidationError verdict.
func (c Chain) First(in Input) (Verdict, error) {
	for _, gate := range c {
		v, err := gate(in)
		if err != nil {
			return Verdict{ValidationError, err.Error()}, err
		}
		if !v.Passes() {
			return v, nil
		}
	}
	return Verdict{}, nil
}

// Any returns the verdict of the first failed gate, skipping gates that cannot be
// evaluated. Their errors are returned only if no gate failed.
func (c Chain) Any(in Input) (Verdict, error) {
	var errs []error
	for _, gate := range c {
		v, err := gate(in)
		switch {
		case errors.Is(err, errOfferingMissing):
			// The Offering is confirmed missing, so a retry would not help.
		case err != nil:
			errs = append(errs, err)
		case !v.Passes():
			return v, nil
		}
	}
	return Verdict{}, errors.Join(errs...)
}
