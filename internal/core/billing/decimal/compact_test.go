package decimal

import (
	"strings"
	"testing"
)

func TestTextAndCompactFormRoundTrip(t *testing.T) {
	for text := range strings.FieldsSeq("0 7 -7 1200 0.05 -0.000001 12.5 -9223372036854775808 123456789012345678901234567890.000000000000000000000000000001") {
		d, err := Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		if got, rest := ReadCompact(append(d.AppendCompact(nil), "rest"...)); got.String() != text || !got.Equal(d) || string(rest) != "rest" {
			t.Errorf("%s became %s, followed by %q", text, got, rest)
		}
	}
}
