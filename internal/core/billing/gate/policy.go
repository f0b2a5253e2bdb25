package gate

import (
	"errors"
	"fmt"
	"time"
)

// A Policy determines what happens to an active Subscription when its parent is
// deactivated or deleted.
type Policy string

// Policies, with their API values.
const (
	Deactivate Policy = "Deactivate"
	Orphan     Policy = "Orphan"
)

var (
	errOfferingMissing = errors.New("the offering does not exist")
	errTermsUnknown    = errors.New("the offering may have been replaced, and the recorded terms could not be read")
)

// replaced returns the terms recorded in the database if an active Subscription's
// Offering was recreated with a different spec, and nil otherwise. Recreating it
// with the same spec is how users restore a lost Offering, and is not a
// replacement.
//
// It returns an error if the record is needed but cannot be read. An Offering
// older than the activation cannot be a replacement, so a database outage does
// not block decisions in that case.
func (in Input) replaced(current Offering) (*Recorded, error) {
	if !in.Self.Active() {
		return nil, nil //nolint:nilnil // Recorded terms apply only while active.
	}
	recorded, err := in.Recorded.Get()
	if err != nil {
		if in.Self.WallActivatedAt.IsZero() || current.CreatedAt.After(in.Self.WallActivatedAt) {
			return nil, fmt.Errorf("%w: %w", errTermsUnknown, err)
		}
		return nil, nil //nolint:nilnil // The Offering predates the activation.
	}
	if recorded == nil || recorded.OfferingUID == current.UID || recorded.SpecJSON == current.SpecJSON {
		return nil, nil //nolint:nilnil // There is no record, or it matches.
	}
	if ReplacedBeforeActivation(recorded.Active, current.CreatedAt, in.Self.WallActivatedAt) {
		return nil, nil //nolint:nilnil // The record is stale.
	}
	return recorded, nil
}

// ReplacedBeforeActivation reports whether a recorded Offering is stale: it was
// recorded while the Subscription was pending, and the current Offering already
// existed at the activation. This happens if recording the activation failed.
func ReplacedBeforeActivation(recordedActive bool, created, activatedAt time.Time) bool {
	return !recordedActive && !activatedAt.IsZero() && !created.After(activatedAt)
}

// offeringUID returns the UID of the current Offering if its terms apply. It
// returns "" if they do not, or if that cannot be determined.
func (in Input) offeringUID() string {
	current, err := in.Offering.Get()
	if err != nil || current == nil {
		return ""
	}
	if _, err := in.Recorded.Get(); err != nil && in.Self.Active() {
		return "" // Do not overwrite a record that could not be read.
	}
	if recorded, err := in.replaced(*current); err != nil || recorded != nil {
		return "" // Keep the recorded terms.
	}
	return current.UID
}

// terms returns the terms that apply to the Subscription. It fails if the
// Offering is missing or unreadable, because recorded requirements alone must not
// cause a deactivation.
func (in Input) terms() (Terms, error) {
	current, err := in.Offering.Get()
	if err != nil {
		return Terms{}, err
	}
	if current == nil {
		return Terms{}, errOfferingMissing
	}
	recorded, err := in.replaced(*current)
	if err != nil {
		return Terms{}, err
	}
	if recorded != nil {
		return recorded.Terms, nil
	}
	return current.Terms, nil
}

// policy returns the effective policy. The Subscription's lifecycle block takes
// precedence, even if it only sets a target, unless overrides are denied. If the
// Offering cannot be read, its recorded terms are used.
func (in Input) policy() (Policy, error) {
	own := in.Self.OnParentDeactivate
	if own != nil && !in.Rules.EnforceAllowOverride {
		return orDeactivate(own), nil
	}
	terms, err := in.terms()
	if err != nil {
		recorded, recordErr := in.Recorded.Get()
		if recordErr != nil {
			err = recordErr // Return the error that a retry can resolve.
		}
		if recorded == nil {
			return "", fmt.Errorf("cannot determine the onParentDeactivate policy: %w", err)
		}
		terms = recorded.Terms
	}
	if own != nil && !terms.ForbidsOverride {
		return orDeactivate(own), nil
	}
	return orDeactivate(terms.OnParentDeactivate), nil
}

// Overrides reports whether the Offering has policy p and the Subscription's
// lifecycle block replaces it with another.
func (in Input) Overrides(p Policy) bool {
	terms, err := in.terms()
	if err != nil || in.Self.OnParentDeactivate == nil || terms.OnParentDeactivate == nil || *terms.OnParentDeactivate != p {
		return false
	}
	applies, err := in.policy()
	return err == nil && applies != p
}

// overrideDenied reports whether the Subscription sets a policy that is ignored
// because the Offering forbids overrides.
func (in Input) overrideDenied() bool {
	if in.Self.OnParentDeactivate == nil || !in.Rules.EnforceAllowOverride {
		return false
	}
	terms, err := in.terms()
	return err == nil && terms.ForbidsOverride
}

func orDeactivate(p *Policy) Policy {
	if p != nil && *p == Orphan {
		return Orphan
	}
	return Deactivate
}
