package smtp

import (
	"bytes"
	"maps"
	"mime"
	"net/mail"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// The tests of package monthclose cover the connection.
func TestTextAddsNoHeader(t *testing.T) {
	const extra = "\r\nBcc: other@other.example\r\n\r\n"
	valid := Message{ID: "1@a.example", From: "a@a.example", To: "b@b.example", FileName: "1.pdf", FileType: "application/pdf"}
	for _, text := range []string{"A" + extra, `Ä", other@other.example, "` + extra, "=?utf-8?q?A=0D=0ABcc:_x?=", "A\x00\u2028Bcc: x", strings.Repeat("Ω", 200)} {
		m := valid
		m.FromName, m.Subject, m.ReplyTo, m.Text = text, text, "a@a.example"+extra, text
		built, err := m.build()
		if err != nil {
			t.Fatal(err)
		}
		var raw bytes.Buffer
		if _, err := built.WriteTo(&raw); err != nil {
			t.Fatal(err)
		}
		parsed, err := mail.ReadMessage(&raw)
		if err != nil {
			t.Fatal(err)
		}
		want := []string{"Auto-Submitted", "Content-Type", "Date", "From", "Message-Id", "Mime-Version", "Subject", "To"}
		if diff := cmp.Diff(want, slices.Sorted(maps.Keys(parsed.Header))); diff != "" {
			t.Errorf("%q: -want, +got:\n%s", text, diff)
		}
		from, err := parsed.Header.AddressList("From")
		subject, _ := new(mime.WordDecoder).DecodeHeader(parsed.Header.Get("Subject"))
		if err != nil || len(from) != 1 || from[0].Address != valid.From || strings.ContainsAny(subject, "\r\n") {
			t.Errorf("%q: from %v (%v), subject %q", text, from, err, subject)
		}
	}
	for _, text := range []string{"b@b.example" + extra, "b@b.example, c@c.example", "B <b@b.example>", ""} {
		m := valid
		m.To = text
		if _, err := m.build(); err == nil {
			t.Errorf("the recipient %q was accepted", text)
		}
	}
	valid.FileName += extra
	if _, err := valid.build(); err == nil {
		t.Error("a file name with a line break was accepted")
	}
}
