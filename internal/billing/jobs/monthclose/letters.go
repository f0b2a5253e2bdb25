package monthclose

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/pdf"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/clients/smtp"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// maxDraftPages limits the attachment of one message, and the memory to render it.
const maxDraftPages = 400

// maxItemized is how many blockers or warnings of one reason a message describes.
const maxItemized = 100

// draftLetters are the messages that each reviewer gets.
type draftLetters struct {
	*run

	month    bill.Month
	findings string                  // The holds, blockers and warnings.
	parts    [][]statement.Statement // One per message.
	division string                  // Identifies which statements each part has.
}

func (r *run) draftLetters(ctx context.Context, month bill.Month) (draftLetters, error) {
	q, err := r.request(ctx, month)
	if err != nil {
		return draftLetters{}, err
	}
	preview, err := statements.ReadPreview(ctx, r.billing, q)
	if err != nil {
		return draftLetters{}, fmt.Errorf("cannot prepare the drafts of %s: %w", month, err)
	}
	l := draftLetters{run: r, month: month, findings: r.describePreview(preview), parts: pdf.Split(preview.Statements, maxDraftPages)}
	if len(l.parts) == 0 && len(preview.Hold.Changes) > 0 {
		l.parts = [][]statement.Statement{nil} // Every total has fallen to zero.
	}
	var names []byte
	for i, part := range l.parts {
		for j := range part {
			names = fmt.Appendln(names, i, pdf.FileName(&part[j]))
		}
	}
	sum := sha256.Sum256(names)
	l.division = fmt.Sprintf("%x", sum[:8])
	return l, nil
}

func (r *run) describePreview(preview statements.Preview) string {
	blockers := slices.DeleteFunc(unattended(preview.Blockers), func(b bill.Blocker) bool {
		return b.Reason == statements.ReasonMonthNotOver || b.Reason == statements.ReasonNeedsReview
	})
	var text strings.Builder
	for _, section := range []struct {
		title string
		lines []string
	}{
		{"The close waits for approval of these totals:", r.describeHold(preview.Hold, len(preview.Hold.Changes))},
		{"The close is blocked, and the drafts may be incomplete:", itemize(blockers)},
		{"Warnings:", itemize(preview.Warnings)},
	} {
		if len(section.lines) > 0 {
			fmt.Fprintf(&text, "\n%s\n%s\n", section.title, strings.Join(section.lines, "\n"))
		}
	}
	return text.String()
}

// itemize returns a line for each finding, up to maxItemized of one reason, and counts the others.
func itemize(findings []bill.Blocker) (lines []string) {
	counts := map[string]int{}
	for _, b := range findings {
		counts[b.Reason]++
		if counts[b.Reason] <= maxItemized {
			lines = append(lines, fmt.Sprintf("%s (%s): %s", b.Reason, b.Subject, b.Message))
		}
	}
	for _, reason := range slices.Sorted(maps.Keys(counts)) {
		if more := counts[reason] - maxItemized; more > 0 {
			lines = append(lines, fmt.Sprintf("%s: %d more, which kubectl finops close --dry-run lists.", reason, more))
		}
	}
	return lines
}

// message returns a message without its recipient and ID.
func (l draftLetters) message(part int) (smtp.Message, error) {
	issuer := l.spec.Issuer
	m := smtp.Message{
		Date: l.Clock.Now(), FromName: string(issuer.Name), From: string(l.spec.Delivery.Mail.From), ReplyTo: string(issuer.Email),
		Subject: fmt.Sprintf("Draft statements for %s (cluster %s)", statement.MonthName(l.month), l.billing.ClusterID), Text: l.text(part),
	}
	name := "drafts-" + l.month.String()
	if len(l.parts) > 1 {
		m.Subject += fmt.Sprintf(", part %d of %d", part+1, len(l.parts))
		name += fmt.Sprint("-", part+1)
	}
	if len(l.parts[part]) == 0 {
		return m, nil
	}
	var file bytes.Buffer
	if err := pdf.WriteAvailable(&file, l.parts[part]...); err != nil {
		return smtp.Message{}, err
	}
	m.FileName = name + ".pdf"
	m.FileType = pdfType
	m.File = file.Bytes()
	return m, nil
}

func (l draftLetters) text(part int) string {
	var text strings.Builder
	fmt.Fprintf(&text, "These are the drafts for %s, as of %s. No customer has been sent them.\n", statement.MonthName(l.month), l.Started.UTC().Format(time.RFC3339))
	fmt.Fprintf(&text, "Unless it is blocked, the month is closed from %s, with the amounts of that time. That cannot be undone.\n", l.month.End().Add(grace(l.spec)).Format(time.RFC3339))
	if part == 0 {
		text.WriteString(l.findings)
	}
	fmt.Fprintf(&text, "\nAttached drafts: %d\n", len(l.parts[part]))
	for i := range l.parts[part] {
		s := &l.parts[part][i]
		fmt.Fprintf(&text, "%s: %s %s\n", s.Addressee(), s.Total, s.Currency)
	}
	return text.String()
}
