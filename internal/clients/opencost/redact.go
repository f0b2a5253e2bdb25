package opencost

import (
	"encoding/base64"
	"net/url"
	"strings"
)

const redacted = "xxxxx"

// redact removes the credentials of a request from the quoted parts of its
// response. Some proxies echo the Authorization header in error pages.
func (e *ResponseError) redact(user *url.Userinfo) *ResponseError {
	if user == nil {
		return e
	}
	password, _ := user.Password()
	pairs := []string{base64.StdEncoding.EncodeToString([]byte(user.Username() + ":" + password)), redacted}
	if password != "" {
		pairs = append(pairs, user.String(), redacted, password, redacted)
	}
	r := strings.NewReplacer(pairs...)
	e.Detail, e.Snippet = r.Replace(e.Detail), r.Replace(e.Snippet)
	return e
}
