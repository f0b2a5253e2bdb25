package problem

import (
	"io"
	"strings"
	"testing"
	"unicode/utf8"
)

// A message over 4 KiB is cut between characters, and says how much is omitted.
func TestMessageLimit(t *testing.T) {
	full := "a" + strings.Repeat("€", 1365) // 4,096 bytes.
	if got := New(TooLarge, "%s", full).Message; got != full {
		t.Errorf("a message at the limit was cut to %d bytes", len(got))
	}
	if got := New(TooLarge, "%sx", full).Message; len(got) > 4096 || !utf8.ValidString(got) || !strings.HasSuffix(got, "€ and 34 more bytes") {
		t.Errorf("got %q", got)
	}
}

func TestUnclassifiedErrorIsFailedRequest(t *testing.T) {
	if reason := ReasonOf(io.EOF); !reason.RequestFailed() {
		t.Errorf("got %q", reason)
	}
}
