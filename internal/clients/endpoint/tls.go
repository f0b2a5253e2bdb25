package endpoint

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
)

// An UnreachableError is a failure that affects every request to a server, such as a refused
// connection or login.
type UnreachableError struct{ Message string }

func (e *UnreachableError) Error() string { return e.Message }

// AuthorityHint returns advice to append to err if a certificate's authority is unknown, and otherwise "".
func AuthorityHint(err error) string {
	if _, unknown := errors.AsType[x509.UnknownAuthorityError](err); unknown {
		return "; set caSecret to a Secret with the authority's certificate"
	}
	return ""
}

// TLSConfig returns a configuration that trusts only the PEM certificates in ca or, if that is
// empty, the system's authorities.
func TLSConfig(ca string) (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if ca == "" {
		return config, nil
	}
	config.RootCAs = x509.NewCertPool()
	if !config.RootCAs.AppendCertsFromPEM([]byte(ca)) {
		return nil, errors.New("the CA holds no PEM certificate")
	}
	return config, nil
}
