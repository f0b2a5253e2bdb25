package delivery

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// Key returns the object key of an item. file is its name, which is escaped like clusterID.
func Key(prefix, clusterID string, item Item, file string) string {
	if prefix != "" && !strings.HasSuffix(prefix, "/") {
		prefix += "/"
	}
	folder := prefix + escape(clusterID) + "/" + item.Period.String()
	if item.Number != "" {
		folder += "/statements"
	}
	return folder + "/" + escape(file)
}

// escape turns text into one segment of a path. Different texts give different segments.
func escape(text string) string {
	var out strings.Builder
	for i, c := range []byte(text) {
		if 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9' || c == '-' || c == '_' || c == '.' && i > 0 {
			out.WriteByte(c)
			continue
		}
		fmt.Fprintf(&out, "!%02X", c)
	}
	return out.String()
}

// MessageID returns the Message-ID of a mail, without angle brackets. Retries share it, so
// that a mailbox can drop duplicates. A resend gets another, as does a statement that is
// issued again after a restore of the database.
func MessageID(clusterID string, d Delivery, closedAt time.Time, from string) string {
	return messageID(fmt.Sprintf("%q %q %d %q %d", clusterID, d.Number, closedAt.Unix(), d.Destination, d.Resends), from)
}

// DraftMessageID is like [MessageID], for one part of a month's drafts.
func DraftMessageID(clusterID string, month bill.Month, part, to, from string) string {
	return messageID(fmt.Sprintf("draft %q %s %q %q", clusterID, month, part, to), from)
}

func messageID(identity, from string) string {
	sum := sha256.Sum256([]byte(identity))
	return fmt.Sprintf("%x@%s", sum[:16], from[strings.LastIndex(from, "@")+1:])
}
