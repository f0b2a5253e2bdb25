package monthclose

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/provider-finops/provider-finops/internal/billing/pdf"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/smtp"
	"github.com/provider-finops/provider-finops/internal/core/billing/delivery"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

const pdfType = "application/pdf"

// mailChannel sets the recipients of the open mail deliveries, and returns the function that
// prepares each mail.
func (r *run) mailChannel(ctx context.Context) (prepareFunc, error) {
	spec := r.spec.Delivery.Mail
	if spec == nil {
		return failing(errors.New("spec.monthClose.delivery.mail is not set: set it, or cancel the delivery")), nil
	}
	book, err := r.addressBook(ctx)
	if err != nil {
		return nil, err
	}
	err = r.queue.Route(ctx, delivery.Mail, func(d delivery.Delivery) []string {
		to, _ := book.Recipients(d) // The attempt reports the error.
		return to
	}, texts(spec.FallbackTo))
	if err != nil {
		return nil, err
	}
	sender, unusable := r.sender()
	return func(ctx context.Context, d delivery.Delivery) (func(context.Context) error, error) {
		// Look up the recipients again, because a resend can reopen a former recipient's delivery
		// after Route.
		to, err := book.Recipients(d)
		if len(to) == 0 && len(spec.FallbackTo) > 0 {
			to = texts(spec.FallbackTo)
			err = nil
		}
		if !delivery.HasAddress(to, d.Destination) {
			return nil, cmp.Or(err, errNotAddressed)
		}
		if unusable != nil {
			return nil, unusable
		}
		s, file, err := r.renderPDF(ctx, d.Number)
		if err != nil {
			return nil, err
		}
		m := smtp.Message{
			ID: delivery.MessageID(r.billing.ClusterID, d, *s.ClosedAt, string(spec.From)), Date: r.Clock.Now(),
			FromName: s.Issuer, From: string(spec.From), ReplyTo: string(r.spec.Issuer.Email), To: d.Destination,
			Subject: fmt.Sprintf("Statement %s for %s from %s", s.Number, monthName(s), s.Issuer), Text: mailText(s),
			FileName: pdf.FileName(&s), FileType: pdfType, File: file,
		}
		return sender.Prepare(m)
	}, nil
}

func (r *run) sender() (*smtp.Sender, error) {
	spec := r.spec.Delivery.Mail
	secrets, err := r.secrets(mailKeys(r.spec.Delivery.Mail))
	if err != nil {
		return nil, err
	}
	return smtp.New(smtp.Config{
		Host: spec.Host, Port: int(spec.Port), Security: smtp.Security(spec.TLS), Timeout: r.timeout(),
		Credentials: smtp.Credentials{Username: secrets[smtpUsername], Password: secrets[smtpPassword], CA: secrets[smtpCA]},
	})
}

// addressBook takes an account's addresses from its latest version, not from the statement,
// so that they can be corrected after the close.
func (r *run) addressBook(ctx context.Context) (book delivery.AddressBook, err error) {
	for _, n := range r.spec.Delivery.Mail.Namespaces {
		book.Namespaces = append(book.Namespaces, delivery.NamespaceRecipients(n))
	}
	if book.History, err = r.queue.Namespaces(ctx); err != nil {
		return book, err
	}
	book.Accounts = map[string][]string{}
	return book, r.billing.Read(ctx, store.Scope{}, func(snap *store.Snapshot) error {
		accounts, err := snap.Accounts(ctx)
		for _, a := range accounts {
			if a.BillTo != nil {
				book.Accounts[a.UID] = a.BillTo.Email
			}
		}
		return err
	})
}

func (r *run) renderPDF(ctx context.Context, number string) (statement.Statement, []byte, error) {
	var found []statement.Statement
	err := r.billing.Read(ctx, store.Scope{}, func(snap *store.Snapshot) (err error) {
		found, err = statements.List(ctx, snap, statements.Filter{Number: number})
		return err
	})
	if err != nil {
		return statement.Statement{}, nil, err
	}
	if len(found) != 1 {
		return statement.Statement{}, nil, fmt.Errorf("%d statements have the number %q", len(found), number)
	}
	var file bytes.Buffer
	if err := pdf.Write(&file, found[0]); err != nil {
		return statement.Statement{}, nil, err
	}
	return found[0], file.Bytes(), nil
}

func monthName(s statement.Statement) string {
	return s.Period.Start().Format("January 2006")
}

func mailText(s statement.Statement) string {
	to := cmp.Or(s.BillTo, &statement.BillTo{})
	var text strings.Builder
	fmt.Fprintf(&text, "Your statement for %s is attached.\n\n", monthName(s))
	for _, line := range []struct{ label, value string }{
		{"Statement", string(s.Number)},
		{"Billed to", cmp.Or(to.Name, s.Addressee())},
		{"Your reference", to.Reference},
		{"Total", s.Total + " " + s.Currency},
	} {
		if line.value != "" {
			fmt.Fprintf(&text, "%s: %s\n", line.label, line.value)
		}
	}
	fmt.Fprintf(&text, "\n%s\n", s.Issuer)
	return text.String()
}
