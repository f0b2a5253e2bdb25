package pricing

import (
	"fmt"
	"regexp"
)

const (
	// originNone is the origin of a price that needs no PriceBook.
	originNone = "resolved without a pricebook"

	// newerRates is appended when current rates differ from the published price.
	newerRates = " (charges now use newer rates)"
)

// originText matches the origin in a condition message. No API field records
// which PriceBook a price came from, so this text must not change.
var originText = regexp.MustCompile(`resolved from pricebook \S+/\S+ generation [0-9]+|` + originNone)

func origin(b PriceBook) string {
	return fmt.Sprintf("resolved from pricebook %s generation %d", b.Key, b.Generation)
}

// ParseOrigin extracts the origin of a published price from a condition message,
// or returns "".
func ParseOrigin(message string) string { return originText.FindString(message) }

// PublishedMessage returns the condition message for a published price, with a
// note if the rates have changed since.
func PublishedMessage(origin string, changed bool) string {
	if changed {
		return origin + newerRates
	}
	return origin
}

// BlockedMessage appends the origin of a published price to the message of a
// blocked Offering, so that the origin is not lost.
func BlockedMessage(message, origin string) string {
	if origin == "" {
		return message
	}
	return message + "; the published price was " + origin
}
