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

// tokenPrefixBytes is how much of a token identifies it in a response.
const tokenPrefixBytes = 8

// redactToken cuts the quoted parts of a response where a bearer token begins.
// Replacing the token would not do: a snippet can end in the middle of it.
func (e *ResponseError) redactToken(token string) *ResponseError {
	if token == "" {
		return e
	}
	for _, text := range []*string{&e.Detail, &e.Snippet} {
		if before, _, found := strings.Cut(*text, token[:min(len(token), tokenPrefixBytes)]); found {
			*text = before + redacted
		}
	}
	return e
}
