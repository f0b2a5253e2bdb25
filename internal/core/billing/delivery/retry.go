package delivery

import "time"

// A Stage says how far a failed delivery got.
type Stage int

// The stages.
const (
	NotAttempted Stage = iota
	NotSent            // The attempt ended before a mail server was asked to take the message.
	NotAccepted        // The mail server refused the message, or did not get all of it.
	Unconfirmed        // The mail server may have queued the message.
)

// MaxUnconfirmed is how many copies of a mail may have arrived before its retries stop.
const MaxUnconfirmed = 3

const maxBackoff = 24 * time.Hour

// RetryAt returns the earliest time of the next attempt. A mail that the server did not accept is
// retried in the next run, then after an hour, and then after twice as long, up to a day.
func (d Delivery) RetryAt() time.Time {
	if d.Failures < 2 {
		return time.Time{}
	}
	return d.AttemptedAt.Add(min(time.Hour<<min(d.Failures-2, 5), maxBackoff))
}
