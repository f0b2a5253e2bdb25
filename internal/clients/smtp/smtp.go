// Package smtp sends mail with at most one attachment. Its errors do not contain the credentials.
package smtp

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	netmail "net/mail"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/wneessen/go-mail"

	"github.com/provider-finops/provider-finops/internal/clients/endpoint"
)

// Security is the encryption of a connection. Any other value means StartTLS.
type Security string

// The values of Security.
const (
	StartTLS Security = "StartTLS"
	Implicit Security = "Implicit"
	None     Security = "None"
)

// Credentials are the secrets of a server. Without a Username there is no login.
type Credentials struct {
	Username, Password string

	CA string // PEM certificates that replace the system's authorities.
}

// A Config locates a server.
type Config struct {
	Credentials

	Host     string
	Port     int // Zero selects the usual port of Security.
	Security Security
	Timeout  time.Duration // For one message, including the connection.
}

// A Message is a plain text mail to one recipient.
type Message struct {
	ID                string // Without angle brackets.
	FromName          string
	From, ReplyTo, To string // Bare addresses. ReplyTo may be empty.
	Subject, Text     string
	Date              time.Time

	FileName, FileType string // Empty without an attachment.
	File               []byte
}

// A Sender is safe for concurrent use. Each message has its own connection.
type Sender struct {
	config Config
	tls    *tls.Config
}

// New returns a Sender without connecting.
func New(c Config) (*Sender, error) {
	if c.Username != "" && (c.Security == None || c.Password == "") {
		return nil, errors.New("a login needs TLS and a password")
	}
	if c.Port == 0 {
		c.Port = 587
		switch c.Security {
		case Implicit:
			c.Port = 465
		case None:
			c.Port = 25
		case StartTLS:
		}
	}
	config, err := endpoint.TLSConfig(c.CA)
	if err != nil {
		return nil, err
	}
	config.ServerName = c.Host
	return &Sender{config: c, tls: config}, nil
}

// CheckAddress accepts exactly one address without a display name.
func CheckAddress(address string) error {
	if parsed, err := netmail.ParseAddress(address); err != nil || parsed.Address != address {
		return fmt.Errorf("%q is not one mail address, such as billing@acme.example", address)
	}
	return nil
}

// A SendError means that the server was reached, but has not confirmed a message.
type SendError struct {
	Message string

	// Unconfirmed means that the server was sent the content and did not answer. It may deliver it.
	Unconfirmed bool
}

func (e *SendError) Error() string { return e.Message }

// Prepare checks a message without connecting. send returns nil once the server has accepted it,
// an *endpoint.UnreachableError if the connection or the login fails, and otherwise a *SendError.
func (s *Sender) Prepare(m Message) (send func(context.Context) error, err error) {
	message, err := m.build()
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context) error { return s.send(ctx, message) }, nil
}

func (s *Sender) send(ctx context.Context, message *mail.Msg) error {
	ctx, cancel := context.WithTimeout(ctx, s.config.Timeout)
	defer cancel()
	client, err := mail.NewClient(s.config.Host, s.options(ctx)...)
	if err != nil {
		return &endpoint.UnreachableError{Message: s.describe(ctx, err)}
	}
	session, err := client.DialToSMTPClientWithContext(ctx)
	if err != nil {
		step := "connect"
		if strings.Contains(err.Error(), "SMTP AUTH") { // The library has no error type for it.
			step = "log in"
		}
		return &endpoint.UnreachableError{Message: fmt.Sprintf("cannot %s to %s: %s%s", step, client.ServerAddr(), s.describe(ctx, err), endpoint.AuthorityHint(err))}
	}
	defer func() { _ = client.CloseWithSMTPClient(session) }()
	if err := client.SendWithSMTPClient(session, message); err != nil && !message.IsDelivered() {
		cause, ok := errors.AsType[*mail.SendError](err)
		unconfirmed := ok && cause.ErrorCode() == 0 && (cause.Reason == mail.ErrWriteContent || cause.Reason == mail.ErrSMTPDataClose)
		return &SendError{Message: s.describe(ctx, err), Unconfirmed: unconfirmed}
	}
	return nil
}

// options configure a client whose connection closes with ctx. The library applies a context
// only to dialing.
func (s *Sender) options(ctx context.Context) []mail.Option {
	c := s.config
	dial := (&net.Dialer{}).DialContext
	policy := mail.TLSMandatory
	switch c.Security {
	case Implicit:
		dial = (&tls.Dialer{Config: s.tls}).DialContext
		policy = mail.NoTLS
	case None:
		policy = mail.NoTLS
	case StartTLS:
	}
	options := []mail.Option{
		mail.WithPort(c.Port), mail.WithTLSPolicy(policy), mail.WithTLSConfig(s.tls), mail.WithTimeout(c.Timeout), mail.WithoutNoop(),
		mail.WithDialContextFunc(func(_ context.Context, network, address string) (net.Conn, error) {
			conn, err := dial(ctx, network, address)
			if err != nil {
				return nil, err
			}
			context.AfterFunc(ctx, func() { _ = conn.Close() })
			return conn, nil
		}),
	}
	if c.Username == "" {
		return options
	}
	return append(options, mail.WithUsername(c.Username), mail.WithPassword(c.Password), mail.WithOpportunisticSMTPAuth(mail.SMTPAuthPlain, mail.SMTPAuthLogin))
}

// describe removes the credentials, which a server may echo as it received them.
func (s *Sender) describe(ctx context.Context, err error) string {
	c := s.config
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return fmt.Sprintf("no answer within %s", c.Timeout)
	}
	if c.Username == "" {
		return err.Error()
	}
	encode := func(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }
	quoted := strconv.Quote(c.Password) // As in a textproto.Error.
	text := endpoint.Redact(err.Error(), nil, encode("\x00"+c.Username+"\x00"+c.Password), encode(c.Password), encode(c.Username))
	for _, secret := range []string{c.Password, quoted[1 : len(quoted)-1], c.Username} {
		text = strings.ReplaceAll(text, secret, "xxxxx")
	}
	return text
}

func (m Message) build() (*mail.Msg, error) {
	if strings.ContainsFunc(m.ID+m.FileName+m.FileType, unicode.IsControl) {
		return nil, errors.New("a header has a control character")
	}
	message := mail.NewMsg(mail.WithNoDefaultUserAgent())
	if err := errors.Join(CheckAddress(m.From), CheckAddress(m.To)); err != nil {
		return nil, err
	}
	message.FromMailAddress(&netmail.Address{Name: oneLine(m.FromName), Address: m.From})
	message.ToMailAddress(&netmail.Address{Address: m.To})
	if CheckAddress(m.ReplyTo) == nil {
		message.ReplyToMailAddress(&netmail.Address{Address: m.ReplyTo})
	}
	message.SetMessageIDWithValue(m.ID)
	message.SetDateWithValue(m.Date)
	message.Subject(oneLine(m.Subject))
	message.SetGenHeader("Auto-Submitted", "auto-generated") // Suppresses out-of-office replies; see RFC 3834.
	message.SetBodyString(mail.TypeTextPlain, m.Text)
	if m.FileName != "" {
		message.AttachReadSeeker(m.FileName, bytes.NewReader(m.File), mail.WithFileContentType(mail.ContentType(m.FileType)))
	}
	return message, nil
}

// oneLine also breaks up "=?", with which a mail program would decode text as an encoded word.
func oneLine(text string) string {
	words := strings.FieldsFunc(text, func(r rune) bool { return unicode.IsControl(r) || unicode.IsSpace(r) })
	return strings.ReplaceAll(strings.Join(words, " "), "=?", "= ?")
}
