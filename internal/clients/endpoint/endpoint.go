// Package endpoint handles the URL, credentials and certificate authority of a server
// that usage is read from or statements are sent to. Its errors name variables and never contain secrets.
package endpoint

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
)

// Auth configures access to a server behind an authenticating proxy. The zero value
// sends no token and trusts the system's certificate authorities.
type Auth struct {
	Token     string // A bearer token.
	TokenFile string // Holds a bearer token. It is read for each request, so it can rotate.
	CAFile    string // PEM certificates that replace the system's authorities.
}

// Names are what errors call a server and its settings.
type Names struct {
	Server                        string
	URL, Token, TokenFile, CAFile string
	FileHint                      string // Follows the error about a file that cannot be read.
}

// MountHint is the [Names.FileHint] of a collector.
const MountHint = "; mount it with COLLECTOR_SECRET_MOUNTS"

// Parse parses a base URL, which may include a proxy's path prefix.
func (n Names) Parse(base string) (*url.URL, error) {
	u, err := url.Parse(strings.TrimRight(base, "/"))
	switch {
	case err != nil:
		return nil, fmt.Errorf("cannot use the %s URL: it does not parse", n.Server)
	case u.Scheme != "http" && u.Scheme != "https":
		return nil, fmt.Errorf("cannot use the %s URL: scheme %q is neither http nor https", n.Server, u.Scheme)
	case u.Hostname() == "":
		return nil, fmt.Errorf("cannot use the %s URL: it has no host", n.Server)
	case strings.Contains(u.EscapedPath()+u.RawQuery+u.Fragment, "@"):
		// Part of the password was parsed as the host, which errors would repeat.
		return nil, fmt.Errorf(`cannot use the %s URL: it has "@" after the host; percent-encode "/", "?", "#" and "@" in the password`, n.Server)
	case u.RawQuery != "" || u.Fragment != "":
		return nil, fmt.Errorf("cannot use the %s URL at %q: it has a query or a fragment", n.Server, u.Host)
	}
	return u, nil
}

// Validate checks that the settings suit each other and the base URL. It reads no file.
func (n Names) Validate(a Auth, base *url.URL) error {
	switch {
	case a.Token != "" && a.TokenFile != "":
		return fmt.Errorf("set only one of %s and %s", n.Token, n.TokenFile)
	case base.User != nil && (a.Token != "" || a.TokenFile != ""):
		return fmt.Errorf("a bearer token is set; remove the user and password from %s", n.URL)
	case a.CAFile != "" && base.Scheme != "https":
		return fmt.Errorf("%s is set; use an https URL in %s", n.CAFile, n.URL)
	case a.Token != "" && !isToken(a.Token):
		return fmt.Errorf("%s %s", n.Token, tokenFormat)
	}
	return nil
}

const tokenFormat = `must hold one token of printable ASCII characters, without the prefix "Bearer "`

func isToken(text string) bool {
	return text != "" && !strings.ContainsFunc(text, func(r rune) bool { return r <= ' ' || r > '~' })
}

// CurrentToken returns the bearer token, or "" if none is configured.
func (n Names) CurrentToken(a Auth) (string, error) {
	if a.TokenFile == "" {
		return a.Token, nil
	}
	token, err := n.read(n.TokenFile, a.TokenFile)
	if err == nil && !isToken(token) {
		return "", fmt.Errorf("the file in %s %s", n.TokenFile, tokenFormat)
	}
	return token, err
}

// Transport returns a transport that trusts only the certificates in a.CAFile.
func (n Names) Transport(a Auth) (*http.Transport, error) {
	text, err := n.read(n.CAFile, a.CAFile)
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM([]byte(text)) {
		return nil, fmt.Errorf("the file in %s holds no PEM certificate", n.CAFile)
	}
	t := http.DefaultTransport.(*http.Transport).Clone() //nolint:forcetypeassert // The program never replaces it.
	t.TLSClientConfig = &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}
	return t, nil
}

// read returns the trimmed content of a file. Its error omits the path, in case the
// variable was set to the secret itself.
func (n Names) read(variable, file string) (string, error) {
	text, err := os.ReadFile(file) //nolint:gosec // The administrator sets the path.
	if err != nil {
		return "", fmt.Errorf("cannot read the file in %s: %w%s", variable, errors.Unwrap(err), n.FileHint)
	}
	return strings.TrimSpace(strings.TrimPrefix(string(text), "\uFEFF")), nil
}

// NoRedirect is an [http.Client.CheckRedirect]. A redirect indicates a wrong base URL, and
// following it could leak the credentials.
func NoRedirect(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }

// WithoutURL unwraps a [url.Error], which quotes the URL, including the user name.
func WithoutURL(err error) error {
	if urlErr := (*url.Error)(nil); errors.As(err, &urlErr) {
		return urlErr.Err
	}
	return err
}
