package opencost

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

// Auth configures access to an OpenCost behind an authenticating proxy. The zero
// value sends no token and trusts the system's certificate authorities.
type Auth struct {
	Token     string // A bearer token.
	TokenFile string // Holds a bearer token. It is read for each request, so it can rotate.
	CAFile    string // PEM certificates that replace the system's authorities.
}

// Validate checks that the settings suit each other and the base URL. It reads no file.
func (a Auth) Validate(base *url.URL) error {
	switch {
	case a.Token != "" && a.TokenFile != "":
		return errors.New("set only one of OPENCOST_BEARER_TOKEN and OPENCOST_BEARER_TOKEN_FILE")
	case base.User != nil && (a.Token != "" || a.TokenFile != ""):
		return errors.New("a bearer token is set; remove the user and password from OPENCOST_CONNECTION_STRING")
	case a.CAFile != "" && base.Scheme != "https":
		return errors.New("OPENCOST_CA_FILE is set; use an https URL in OPENCOST_CONNECTION_STRING")
	case a.Token != "" && !isToken(a.Token):
		return errors.New("OPENCOST_BEARER_TOKEN " + tokenFormat)
	}
	return nil
}

const tokenFormat = `must hold one token of printable ASCII characters, without the prefix "Bearer "`

func isToken(text string) bool {
	return text != "" && !strings.ContainsFunc(text, func(r rune) bool { return r <= ' ' || r > '~' })
}

// token returns the current bearer token, or "" if none is configured.
func (a Auth) token() (string, error) {
	if a.TokenFile == "" {
		return a.Token, nil
	}
	token, err := readSetting("OPENCOST_BEARER_TOKEN_FILE", a.TokenFile)
	if err == nil && !isToken(token) {
		return "", errors.New("the file in OPENCOST_BEARER_TOKEN_FILE " + tokenFormat)
	}
	return token, err
}

// transport returns a transport that trusts only the certificates in CAFile.
func (a Auth) transport() (*http.Transport, error) {
	text, err := readSetting("OPENCOST_CA_FILE", a.CAFile)
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM([]byte(text)) {
		return nil, errors.New("the file in OPENCOST_CA_FILE holds no PEM certificate")
	}
	t := http.DefaultTransport.(*http.Transport).Clone() //nolint:forcetypeassert // The program never replaces it.
	t.TLSClientConfig = &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}
	return t, nil
}

// readSetting returns the trimmed content of a file. Its error omits the path, in
// case the variable was set to the secret itself.
func readSetting(variable, file string) (string, error) {
	text, err := os.ReadFile(file) //nolint:gosec // The administrator sets the path.
	if err != nil {
		return "", fmt.Errorf("cannot read the file in %s: %w; mount it with COLLECTOR_SECRET_MOUNTS", variable, errors.Unwrap(err))
	}
	return strings.TrimSpace(strings.TrimPrefix(string(text), "\uFEFF")), nil
}
